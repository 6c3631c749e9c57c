//! The playbooks that this server knows.

use super::Analyzer;
use crate::requests::refusal::refuse;
use playbooks::{Playbook, built_in};
use service_types::error::ApiError;

impl Analyzer {
    /// Replaces the built-in playbooks. Has no effect once a playbook has been used.
    pub fn set_playbooks(&self, playbooks: Vec<Playbook>) {
        self.memory.playbooks.get_or_init(|| playbooks);
    }

    pub fn playbooks(&self) -> &[Playbook] {
        self.memory.playbooks.get_or_init(built_in)
    }

    pub fn find_playbook(&self, id: &str) -> Result<&Playbook, ApiError> {
        self.playbooks().iter().find(|playbook| playbook.id == id).ok_or_else(|| {
            let ids: Vec<&str> =
                self.playbooks().iter().map(|playbook| playbook.id.as_str()).collect();
            let hint = format!("Choose one of: {}.", ids.join(", "));
            refuse("could not use the playbook", format!("there is no playbook \"{id}\""), &hint)
        })
    }
}
