//! Which view shows a result, and where its rows are stored.
//!
//! Rows that Inquest computes are recorded as a probe of their result, in the language
//! [`STORED_ROWS`]. Being evidence, they are verified, exported and redacted like any other.

use crate::id::EvidenceId;
use crate::model::event::Material;
use crate::model::linked_runs::RunLink;
use crate::model::state::{Evidence, EvidenceKind, State};
use evidence::query::{QuerySpec, mcp};

/// Commits, diffs and files.
pub const CODE: &str = "code";
/// The results of the log explorer.
pub const LOGS: &str = "logs";
/// The language of a record whose body is the payload of a view.
pub const STORED_ROWS: &str = "rows";

/// The view that the query names, or else the key of its language.
pub fn name_query_view(spec: &QuerySpec) -> &str {
    match spec.view_name() {
        "" if spec.exploration().is_some() => LOGS,
        "" => spec.language_key(),
        name => name,
    }
}

pub fn name_material_view(material: &Material) -> Option<&'static str> {
    matches!(material, Material::Code { .. }).then_some(CODE)
}

impl Evidence {
    pub fn view_name(&self) -> Option<&str> {
        match &self.what {
            EvidenceKind::Run(run) => Some(name_query_view(&run.query.ask)),
            EvidenceKind::Material { material, .. } => name_material_view(material),
        }
    }

    /// Whether this is the reply of an MCP tool, or the record of its rows.
    pub fn is_tool_reply(&self) -> bool {
        let is_reply = |spec: &QuerySpec| spec.is_tool_call() || spec.view_name() == mcp::LANGUAGE;
        self.run().is_some_and(|run| is_reply(&run.query.ask))
    }

    pub fn is_stored_rows(&self) -> bool {
        self.run().is_some_and(|run| run.query.ask.language_key() == STORED_ROWS)
    }
}

impl State {
    /// Whether the evidence is a tool's reply, or was calculated from one. A tool can leave out data
    /// without saying so, so such evidence is never complete.
    pub fn rests_on_tool_reply(&self, id: EvidenceId) -> bool {
        self.list_origins(id).into_iter().any(Evidence::is_tool_reply)
    }

    /// `None` for a file that is cited by its lines.
    pub fn find_file_view(&self, file: EvidenceId) -> Option<&str> {
        self.find_details(file)?.file_view.as_deref()
    }

    /// The record of the rows that a citation of `id` refers to, which may be `id` itself. A file
    /// has none, because its numbers are always positions in it.
    pub fn find_stored_rows(&self, id: EvidenceId) -> Option<EvidenceId> {
        self.find_run(id)?;
        let probes = self.run_links.iter().filter(|(_, link)| *link == RunLink::ProbeOf(id));
        let mut candidates = std::iter::once(id).chain(probes.map(|(probe, _)| *probe));
        candidates.find(|id| self.evidence.get(id).is_some_and(|record| record.is_stored_rows()))
    }
}
