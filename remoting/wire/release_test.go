package wire

import "testing"

// TestReleasedMemoryIsUsedAgain checks plain and compressed registrations. A decoder that returned buffers to the
// pool but never took any would make the pool grow with each request.
func TestReleasedMemoryIsUsedAgain(t *testing.T) {
	reg := bigRegistration(100)
	for form, body := range map[string][]byte{"JSON": RegisterJSON(reg), "compressed": DeflatedRegister(reg, V5_5_0)} {
		again := false
		for range 100 { // a sync.Pool may drop entries
			first, err := DecodeRegister(body, V5_5_0, false, 0)
			if err != nil {
				t.Fatal(err)
			}
			memory := &first.Topics[0]
			first.Release()
			second, err := DecodeRegister(body, V5_5_0, false, 0)
			if err != nil {
				t.Fatal(err)
			}
			again = again || &second.Topics[0] == memory
		}
		if !again {
			t.Errorf("%s: no memory was used again", form)
		}
	}
}
