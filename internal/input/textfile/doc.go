// Package textfile reads text as editors and shells save it: in UTF-8 with or without a byte order
// mark, in UTF-16, or in GBK.
//
// The forms of Unicode can be recognized for certain, and [Read] and [Decode] convert them. GBK
// cannot, so [FromGBK] is a separate step, which is left out where the bytes themselves count, as
// in a secret.
package textfile
