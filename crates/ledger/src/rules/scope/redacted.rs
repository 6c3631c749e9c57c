//! Keeps a redaction in force for the scope.
//!
//! A redacted name matches nothing, which would look healthy. Such a scope is therefore not scanned until
//! a person has changed it, and that change drops the name. A later measurement adds no names either,
//! because any of them could be the redacted text.

use super::{Contents, Extent, Scope};
use crate::model::redacted::has_redaction_mark;
use crate::model::state::State;
use serde::Serialize;
use serde_json::json;

impl State {
    /// Whether a redaction has removed a part of the scope, including the names of its contents.
    pub fn is_scope_redacted(&self) -> bool {
        !self.redactions.is_empty() && is_marked(&Scope { before_everything: None, ..self.scope() })
    }
}

impl Scope {
    /// Takes from a measurement only what needs no new name: the names of the labels, whether the source
    /// is too large to be read whole, and which services and machines have left the scope.
    pub fn adopt_without_names(&mut self, measured: &Self) {
        let Some(found) = &measured.contents else { return };
        if self.extent == Extent::Whole && measured.extent != Extent::Whole {
            self.extent = Extent::Undecided;
        }
        let contents = self.contents.get_or_insert_with(|| found.keep_label_names());
        contents.services = &contents.services & &found.services;
        contents.clients = &contents.clients & &found.clients;
        contents.hosts = &contents.hosts & &found.hosts;
        contents.is_incomplete = found.is_incomplete || contents.services != found.services;
        contents.is_outdated = false;
    }

    /// Leaves the filters alone, because only their author knows what should remain of them.
    pub(super) fn drop_redacted_names(&mut self) {
        self.places.retain(|place| !is_marked(place));
        for member in &mut self.members {
            member.link.take_if(|link| is_marked(link));
        }
        self.members.retain(|member| !is_marked(member));
        self.contents = self.contents.take().and_then(Contents::drop_redacted_names);
    }
}

impl Contents {
    /// `None` if the contents are useless, as they are without the name of a label.
    fn drop_redacted_names(mut self) -> Option<Self> {
        for names in [
            &mut self.service_values,
            &mut self.other_stages,
            &mut self.services,
            &mut self.clients,
            &mut self.hosts,
            &mut self.other_hosts,
            &mut self.nodes,
        ] {
            names.retain(|name| !has_redaction_mark(name));
        }
        self.kafka.take_if(|cluster| is_marked(cluster));
        if has_redaction_mark(&self.backend_filter) {
            self.backend_filter.clear();
        }
        (!is_marked(&self)).then_some(self)
    }
}

pub(super) fn is_marked(part: &impl Serialize) -> bool {
    has_redaction_mark(&json!(part).to_string())
}
