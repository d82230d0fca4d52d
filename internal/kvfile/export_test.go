package kvfile

// LikeTable gives a file with any content the fallback of the key-value table.
func (f *File) LikeTable() *File {
	f.restoresEmpty = NewTable(f.path, f.fs).restoresEmpty
	return f
}
