package main

import (
	"os"
	"syscall"
	"testing"
	"unsafe"
)

// Tables are fitted to any width but 0, so a guessed width would make scripts read other fields.
func TestTerminalWidthIsNeverGuessed(t *testing.T) {
	t.Parallel()
	terminal, err := os.OpenFile("/dev/ptmx", os.O_RDWR|syscall.O_NOCTTY, 0)
	if err != nil {
		t.Skipf("this system offers no pseudo-terminal: %v", err)
	}
	defer terminal.Close()
	for _, columns := range []uint16{0, 100} {
		size := struct{ _, columns, _, _ uint16 }{columns: columns} // struct winsize
		_, _, errno := syscall.Syscall(syscall.SYS_IOCTL, terminal.Fd(), syscall.TIOCSWINSZ, uintptr(unsafe.Pointer(&size)))
		if errno != 0 {
			t.Fatal(errno)
		}
		if got := terminalWidth(terminal); got != int(columns) {
			t.Errorf("got a width of %d, want %d", got, columns)
		}
	}
}
