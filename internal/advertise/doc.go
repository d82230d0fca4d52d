// Package advertise maps the addresses that brokers register to those that clients behind Docker, NAT
// or Kubernetes can reach. It does no I/O and never changes the registry.
package advertise
