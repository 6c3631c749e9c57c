//! The incident's documents as Markdown resources.

use crate::context::Context;
use crate::problem::Problem;
use ledger::id::{Slug, StreamKey};
use ledger::model::event::Profile;
use rmcp::ErrorData;
use rmcp::model::{ReadResourceResult, Resource, ResourceContents};
use workflows::exports::{ExportFormat, ExportRequest};

const SCHEME: &str = "inquest://";
/// Clients show the list as a menu, so it has only the newest incidents.
const MAX_INCIDENTS: usize = 20;
const MARKDOWN: &str = "text/markdown";
pub(crate) const POST_MORTEM: &str = "post-mortem";

enum Document {
    Note,
    PostMortem,
    Findings(StreamKey),
}

impl Document {
    fn list(context: &Context) -> Vec<Self> {
        let findings =
            context.state.streams.iter().map(|stream| Self::Findings(stream.key.clone()));
        [Self::Note, Self::PostMortem].into_iter().chain(findings).collect()
    }

    fn describe(&self, slug: &Slug) -> Resource {
        let (name, description) = match self {
            Self::Note => ("note".to_owned(), "The coordinator's running note"),
            Self::PostMortem => (
                POST_MORTEM.to_owned(),
                "The current draft of the internal post-mortem, with all findings",
            ),
            Self::Findings(stream) => {
                (format!("findings/{stream}"), "A stream's findings and their evidence")
            }
        };
        Resource::new(format_uri(slug, &name), name)
            .with_description(description)
            .with_mime_type(MARKDOWN)
    }

    async fn render(&self, context: &Context) -> Result<String, Problem> {
        let (engine, session, slug) = (context.engine(), context.session(), &context.slug);
        match self {
            Self::Note => Ok(engine.reports.export_note(session, slug).await?),
            Self::Findings(stream) => {
                Ok(engine.reports.export_findings(session, slug, stream).await?)
            }
            Self::PostMortem => {
                let request = ExportRequest::new(Profile::Internal, ExportFormat::Markdown);
                let bytes = engine.reports.export_post_mortem(session, slug, &request).await?;
                String::from_utf8(bytes).map_err(Problem::internal)
            }
        }
    }
}

pub(crate) fn build_uri(context: &Context, name: &str) -> String {
    format_uri(&context.slug, name)
}

fn format_uri(slug: &Slug, name: &str) -> String {
    format!("{SCHEME}{slug}/{name}")
}

pub(super) fn parse_incident(uri: &str) -> Result<Slug, ErrorData> {
    let (slug, _) =
        uri.strip_prefix(SCHEME).and_then(|rest| rest.split_once('/')).ok_or_else(|| {
            let message = format!("there is no resource {uri}; try {SCHEME}INCIDENT/{POST_MORTEM}");
            ErrorData::resource_not_found(message, None)
        })?;
    Ok(Slug(slug.to_owned()))
}

/// For a credential: the documents that every incident has. Findings can be read by their URI.
pub(super) fn list_across(incidents: &[Slug]) -> Vec<Resource> {
    let mut resources = Vec::new();
    for slug in incidents.iter().take(MAX_INCIDENTS) {
        for document in [Document::Note, Document::PostMortem] {
            let mut resource = document.describe(slug);
            resource.name = format!("{slug}/{}", resource.name);
            resources.push(resource);
        }
    }
    resources
}

pub(super) fn list(context: &Context) -> Vec<Resource> {
    Document::list(context).iter().map(|document| document.describe(&context.slug)).collect()
}

pub(super) async fn read(context: &Context, uri: &str) -> Result<ReadResourceResult, ErrorData> {
    let document = Document::list(context)
        .into_iter()
        .find(|document| document.describe(&context.slug).uri == uri)
        .ok_or_else(|| {
            let known: Vec<String> = list(context).iter().map(|known| known.uri.clone()).collect();
            let known = known.join(", ");
            let message = format!("there is no resource {uri}; the resources are: {known}");
            ErrorData::resource_not_found(message, None)
        })?;
    let contents = ResourceContents::text(document.render(context).await?, uri);
    Ok(ReadResourceResult::new(vec![contents.with_mime_type(MARKDOWN)]))
}
