//! The spans of a file or a stored search, and the times that follow from them.
//!
//! The reader of traces, calculations and checked numbers share these with the analyses in `traces`.

pub mod rows;
#[cfg(test)]
#[path = "../../../../tests/support/spans.rs"]
pub mod testing;
pub mod timeline;
pub mod timing;

use crate::input::Input;
use evidence::traces::{TraceReader, Traces};
use std::io;

pub fn read_traces(input: &mut Input<'_>) -> io::Result<Traces> {
    let mut reader = TraceReader::default();
    input.read_text(|text| reader.push(text))?;
    Ok(reader.finish())
}
