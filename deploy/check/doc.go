// Package check tests the Compose files, with the library of docker compose, and the systemd units.
// It is a separate module, so that the server does not depend on that library.
//
// The scripts beside it take their commands from the manual. "make check-full" tests the following:
//
//   - The package and the archive are installed, and upgraded from each release, with apt in a
//     Debian 12 chroot and a stand-in for systemctl.
//   - The image is built with buildah and run in a chroot as its user: the manual's commands,
//     "sh mqnamesrv", the health check and SIGTERM.
//   - RocketMQ's image with Fingerpost inside is built and run in the same way. Its base has a real
//     JDK and RocketMQ's jars, and stand-ins for RocketMQ's scripts.
//   - The Compose files load, and their ports and settings fit together.
//   - Each kustomization is applied to an API server under Pod Security "restricted", which admits
//     its pods.
//
// Before a release, "make rehearsal" repeats the first test under systemd on Debian 13 and the second
// with Docker, and starts both Compose files with real brokers and Prometheus. It also follows
// docs/migrate.md there and back, with a Java NameServer and a broker under systemd.
// "make rehearsal ARGS=migrate" runs only that part.
//
// The part "kubernetes" follows the manual on a kubelet, with slower probes and stand-ins for brokers.
// It checks a client in another namespace, changes of tokens, and the routes while pods are replaced.
// Its steps are in kubelet/walk.sh, and its network enforces no NetworkPolicy.
//
// Nothing here runs Grafana, the Prometheus Operator, or the images of golang, RocketMQ and Prometheus.
// The workflow that publishes a release is only linted. docs/compatibility.md lists the untested platforms.
package check
