//! The naming conventions of Prometheus, Kubernetes, ECS, OpenTelemetry and the common loggers.
//!
//! [`LabelRole`] says which label of a series is the service, the instance or the broker, and
//! `FieldRole` does the same for structured logs. Both take the names of services and instances from
//! the two lists in `identity.rs`. [`Roles`] adds the names that a source's configuration gives.
//!
//! Put a name here if more than one feature could need it. Names that only one exporter or file
//! format uses stay with its reader.
//!
//! Take care when changing a list. Label names are part of generated queries, which recordings must
//! match. The names of the time, level and message decide which rows are read from a stored
//! response, and those are cited by position.

#[cfg(feature = "readers")]
pub(crate) mod fields;
mod hosts;
mod identity;
pub mod kafka_requests;
mod labels;
pub mod logfmt;
mod metrics;
mod places;
mod roles;
mod services;
mod spans;
pub mod spellings;
mod subject;
mod units;
pub(crate) mod versions;

#[cfg(feature = "readers")]
pub use fields::{
    FieldRole, MESSAGE_FIELDS, ORIGINAL_FIELD, TIME_FIELDS, find_unset_level, is_identifier,
    is_instance_id, is_message_or_time, is_process_id, is_runtime_metadata, is_shipper_metadata,
    name_level,
};
pub use hosts::{parse_ip, shorten_instance, strip_port};
pub use identity::{MACHINE_NOUNS, SUBJECT_NOUNS, find_instance, find_subject_noun};
pub use labels::LabelRole;
pub use metrics::{POD_SUFFIX, is_instance_label};
pub use places::{
    PRODUCTION, STAGES, can_name_place, is_place_label, is_usual_place_label, parse_stage,
    suggests_place,
};
pub use roles::Roles;
pub use services::{
    CLIENT_CONNECTION_METRICS, is_proxy_name, is_stateful_pod, normalize_service, workload_of_job,
    workload_of_pod,
};
#[cfg(feature = "readers")]
pub(crate) use spans::reading::{
    HTTP_STATUS_KEYS, PEER_SERVICE_KEY, PORT_KEYS, SERVICE_KEY, URL_KEYS, is_connection_span,
    is_failed_response, is_name_key,
};
pub use spans::{ERROR_KEYS, is_trace_id};
#[cfg(feature = "readers")]
pub(crate) use spans::{PEER_KEYS, SYSTEM_KEYS};
pub use subject::{describe_blind_alert, list_reported_services, name_subject};
#[cfg(feature = "readers")]
pub(crate) use subject::{find_subject, list_places};
pub(crate) use units::unit_of_name;
pub use units::{FAMILY_SUFFIXES, Measure, unit_of_field};
pub use versions::VERSION_WORDS;
