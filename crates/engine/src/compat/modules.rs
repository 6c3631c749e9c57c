//! The released paths of modules that have moved, grouped by the module that held them.

pub(crate) mod root {
    pub use crate::access::auth;
    pub use crate::audit::system_ledger;
    pub use crate::exports::csv;
    pub use crate::exports::drawing;
    pub use crate::requests::ids;
}
