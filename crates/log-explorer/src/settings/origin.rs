//! When and where a line about a setting was logged.

use evidence::time::Micros;
use service_types::explore::LineRef;

#[derive(Clone)]
pub struct Origin {
    pub line: LineRef,
    pub at: Micros,
    /// The service and the host may each be empty.
    pub service: String,
    pub host: String,
}

impl Origin {
    pub fn shares_instance(&self, other: &Self) -> bool {
        self.service == other.service && self.host == other.host
    }
}
