//! The address that opens a lead's result, and the query that a click on it runs.

use crate::markup::html::{Tag, tag};
use crate::ui::query_fields::Fields;
use ledger::id::Slug;
use service_types::changes::{ScanKind, Target};

pub(crate) struct LeadLink {
    pub url: String,
    /// The query that a click runs, through `request_run`.
    pub query: Option<String>,
}

impl LeadLink {
    pub fn new(slug: &Slug, target: Target) -> Option<Self> {
        match target {
            Target::Query { stream, kind, text, window } => {
                let (language, view) = match kind {
                    ScanKind::Metrics => ("promql", ""),
                    ScanKind::Logs => ("kql", "&scope=scan&explore=1"),
                };
                let language = language.to_owned();
                let fields = Fields { language, text, ..Fields::of_window(window) };
                let url = format!("/i/{slug}/s/{stream}{}{view}", fields.to_url(None));
                Some(Self { url, query: Some(fields.text) })
            }
            Target::Code { stream, text } => {
                let fields = Fields { text, ..Fields::default() };
                let url = format!("/i/{slug}/s/{stream}{}", fields.to_url(None));
                Some(Self { url, query: Some(fields.text) })
            }
            Target::Page(path) => Some(Self { url: format!("/i/{slug}/{path}"), query: None }),
        }
    }

    /// A link whose clicks are passed to `request_linked_run`.
    pub fn to_tag(&self) -> Tag {
        tag("a").set("href", &self.url).set_optional("data-run", self.query.as_deref())
    }
}
