//! What the caller knows about a file before it is read.

use evidence::time::{Micros, Zone};

#[derive(Clone, Debug, Default)]
pub struct Options {
    /// The file name or title, which identifies an empty file.
    pub name: String,
    /// A date without a year precedes this time.
    pub recorded_at: Micros,
    /// The zone of times that state none. The default is UTC.
    pub zone: Option<Zone>,
}
