//! The address that opens a lead's result, and the query that a click on it runs.

#[cfg(feature = "ssr")]
use super::facts::link_row;
#[cfg(feature = "ssr")]
use crate::markup::html::Html;
use crate::markup::html::{Tag, tag};
use crate::ui::query_fields::Fields;
use ledger::id::Slug;
use serde::{Deserialize, Serialize};
#[cfg(feature = "ssr")]
use service_types::alerts::FirstLeads;
use service_types::changes::{Event, ScanKind, Sentence, Service, Target};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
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

    /// A deploy opens its service's row, with the commits. So does any sentence without a query.
    #[cfg(feature = "ssr")]
    pub fn of_recorded(slug: &Slug, service: &Service, sentence: &Sentence) -> Self {
        let own = sentence.target.clone().and_then(|target| Self::new(slug, target));
        own.unwrap_or_else(|| Self {
            url: link_row(&format!("/i/{slug}/changes"), &service.name),
            query: find_deploy(service, sentence).and_then(Event::write_commit_query),
        })
    }
}

/// The deploy that a sentence is about, if its commits can be listed.
pub(crate) fn find_deploy<'a>(service: &'a Service, sentence: &Sentence) -> Option<&'a Event> {
    service.events.iter().find(|event| {
        sentence.key.is_empty()
            && event.cite() == sentence.citation
            && event.find_revisions().is_some()
    })
}

/// For the overview.
#[cfg(feature = "ssr")]
pub(crate) fn draw_lead_link(
    slug: &Slug,
    service: &Service,
    sentence: &Sentence,
    content: Html,
) -> Html {
    LeadLink::of_recorded(slug, service, sentence).to_tag().wrap(content)
}

/// Opens the first fact of the first lead, or else "What changed".
#[cfg(feature = "ssr")]
pub(crate) fn draw_headline_link(slug: &Slug, leads: &FirstLeads, content: Html) -> Html {
    let first = leads.view.find_first_lead(&|_| true);
    match first.and_then(|service| Some((service, service.sentences.first()?))) {
        Some((service, sentence)) => draw_lead_link(slug, service, sentence, content),
        None => tag("a").set("href", format!("/i/{slug}/changes")).wrap(content),
    }
}
