//! The spans of a file or a stored search, and the times that follow from them.
//!
//! The reader of traces, calculations and checked numbers share these with the analyses in `traces`.

pub(crate) mod rows;
#[cfg(test)]
pub(crate) mod testing;
pub(crate) mod timeline;
pub(crate) mod timing;

use crate::input::Input;
use evidence::traces::{TraceReader, Traces};
use std::io;

pub(crate) fn read_traces(input: &mut Input<'_>) -> io::Result<Traces> {
    let mut reader = TraceReader::default();
    input.read_text(|text| reader.push(text))?;
    Ok(reader.finish())
}
