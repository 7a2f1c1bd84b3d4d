// Package labgob encodes messages and saved state. It has the declarations that the recorder wraps.
package labgob

import (
	"encoding/gob"
	"io"
)

type LabEncoder struct{ stream *gob.Encoder }

func NewEncoder(w io.Writer) *LabEncoder {
	return &LabEncoder{stream: gob.NewEncoder(w)}
}

func (enc *LabEncoder) Encode(e interface{}) error {
	return enc.stream.Encode(e)
}

type LabDecoder struct{ stream *gob.Decoder }

func NewDecoder(r io.Reader) *LabDecoder {
	return &LabDecoder{gob.NewDecoder(r)}
}

func (dec *LabDecoder) Decode(e interface{}) error {
	return dec.stream.Decode(e)
}
