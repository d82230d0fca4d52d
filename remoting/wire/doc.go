// Package wire encodes and decodes commands and bodies of the remoting protocol of Apache
// RocketMQ.
//
// # Frame
//
// All integers are big-endian. A frame is
//
//	offset  width  content
//	0       4      T, signed: number of following bytes; T = 4 + H + B
//	4       1      header type: 0 JSON, 1 binary
//	5       3      H, the length of the header
//	8       H      header
//	8+H     B      body, may be empty
//
// The maximum frame size includes the four bytes of T itself. With the default maximum of 16 MiB,
// the largest T is therefore 16 777 212.
//
// # JSON header
//
// A UTF-8 object. Its members, in the order in which they are written:
//
//	code                     int32   request code or response code
//	extFields                object  request-specific fields, every value a string
//	flag                     int32   bit 0 response, bit 1 oneway
//	language                 string  the sender's language by name
//	opaque                   int32   id of the request, repeated in the response
//	remark                   string  message
//	serializeTypeCurrentRPC  string  "JSON"; ignored
//	version                  int32   see [Version]
//
// # Binary header
//
//	offset  width  content
//	0       2      code, signed
//	2       1      language
//	3       2      version, signed
//	5       4      opaque
//	9       4      flag
//	13      4      R, length of the remark; 0 means none
//	17      R      remark, UTF-8
//	17+R    4      E, length of what follows; 0 or less means no fields
//	21+R    E      fields: K (2 bytes, signed), key, V (4 bytes, signed), value
//
// In the binary encoding, an empty key or value means that the field is absent.
//
// # Reading and writing
//
// Decoders accept what RocketMQ programs send, and check every length before they allocate.
//
// Encoders write the same bytes as the Java NameServer 5.5, except for the order of map entries.
// They append to a slice and allocate nothing else.
package wire
