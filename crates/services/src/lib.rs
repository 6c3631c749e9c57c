//! The operations that clients call, as one trait for each service, so that clients depend on no I/O.
//!
//! Each method authorizes against the session it is given. The types of requests and responses are in
//! the crate `service-types`, and [`batch`], [`meaning`], [`actions`] and [`questions`] build the commands
//! of a request.

mod accounts;
pub mod actions;
mod alerts;
mod analyses;
pub mod backend;
pub mod batch;
mod calculations;
pub mod caller;
pub mod cookies;
mod files;
mod incidents;
mod kafka;
pub mod meaning;
mod members;
mod queries;
pub mod questions;
mod redactions;
mod reports;
pub mod shared_drawing;
mod writes;

pub use accounts::AccountService;
pub use alerts::AlertService;
pub use analyses::AnalysisService;
pub use calculations::CalculationService;
pub use files::FileService;
pub use incidents::IncidentService;
pub use kafka::KafkaService;
pub use members::MemberService;
pub use queries::QueryService;
pub use redactions::RedactionService;
pub use reports::ReportService;
pub use writes::WriteService;

use std::sync::Arc;

/// The services, as pages and server functions reach them.
pub struct Services {
    pub incidents: Arc<dyn IncidentService>,
    pub writes: Arc<dyn WriteService>,
    pub files: Arc<dyn FileService>,
    pub members: Arc<dyn MemberService>,
    pub accounts: Arc<dyn AccountService>,
    pub queries: Arc<dyn QueryService>,
    pub analyses: Arc<dyn AnalysisService>,
    pub kafka: Arc<dyn KafkaService>,
    pub calculations: Arc<dyn CalculationService>,
    pub reports: Arc<dyn ReportService>,
    pub alerts: Arc<dyn AlertService>,
    pub redactions: Arc<dyn RedactionService>,
}
