//! The list of analyses from which pages, REST and MCP are derived.

use analysis::framework::registry::{Analysis, RegistrationError};
use kafka_analysis::answers::KafkaSpecialist;
use kafka_analysis::consumer_groups::ConsumerGroupsAnalysis;
use kafka_analysis::leadership::LeadershipAnalysis;
use kafka_analysis::request_path::RequestPathAnalysis;
use scan::changes::ChangesAnalysis;
use scan::traces::{TraceAnalysis, TracesAnalysis};
use service_types::analyses::Descriptor;
use std::sync::Arc;

/// Pages and operations use these names themselves.
const RESERVED_NAMES: &str =
    "analysis at cursor dialog from id limit matchers max_bytes playbooks queries stream to";

/// The analyses of a server, in the order of their registration. Cheap to clone.
#[derive(Clone)]
pub struct Registry(Vec<Arc<dyn Analysis>>);

impl Registry {
    /// The analyses that every server has.
    pub fn built_in() -> Self {
        Self(vec![
            Arc::new(LeadershipAnalysis),
            Arc::new(RequestPathAnalysis),
            Arc::new(ConsumerGroupsAnalysis),
            Arc::new(ChangesAnalysis { specialist: &KafkaSpecialist }),
            Arc::new(TracesAnalysis),
            Arc::new(TraceAnalysis),
        ])
    }

    pub fn register(&mut self, analysis: Arc<dyn Analysis>) -> Result<(), RegistrationError> {
        let Descriptor { name, params, options, .. } = analysis.describe();
        check_name(&name)?;
        params.iter().chain(&options).try_for_each(|field| check_name(&field.name))?;
        if self.find(&name).is_some() {
            return Err(RegistrationError::NameTaken(name));
        }
        self.0.push(analysis);
        Ok(())
    }

    pub fn find(&self, name: &str) -> Option<Arc<dyn Analysis>> {
        self.0.iter().find(|analysis| analysis.describe().name == name).cloned()
    }

    pub fn all(&self) -> &[Arc<dyn Analysis>] {
        &self.0
    }
}

fn check_name(name: &str) -> Result<(), RegistrationError> {
    let is_allowed = |byte: u8| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'_');
    if name.is_empty() || !name.bytes().all(is_allowed) {
        Err(RegistrationError::InvalidName(name.to_owned()))
    } else if RESERVED_NAMES.split(' ').any(|reserved| reserved == name) {
        Err(RegistrationError::NameTaken(name.to_owned()))
    } else {
        Ok(())
    }
}
