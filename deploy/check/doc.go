// Package check tests the Compose files, with the library of docker compose, and the systemd units.
// It is a separate module, so that the server does not depend on that library.
//
// The scripts beside it install and run the package, the image and the manifests: docs/install.md
// lists what each of them tests.
package check
