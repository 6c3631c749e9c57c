//! When and where a line about a setting was logged.

use api::explore::LineRef;
use evidence::time::Micros;

#[derive(Clone)]
pub(crate) struct Origin {
    pub line: LineRef,
    pub at: Micros,
    /// The service and the host may each be empty.
    pub service: String,
    pub host: String,
}
