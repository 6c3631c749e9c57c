//! The incident's documents as Markdown resources.

use crate::context::Context;
use crate::problem::Problem;
use engine::exports::{ExportFormat, ExportRequest};
use ledger::event::Profile;
use ledger::id::StreamKey;
use rmcp::ErrorData;
use rmcp::model::{ReadResourceResult, Resource, ResourceContents};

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

    fn describe(&self, context: &Context) -> Resource {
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
        Resource::new(build_uri(context, &name), name)
            .with_description(description)
            .with_mime_type(MARKDOWN)
    }

    async fn render(&self, context: &Context) -> Result<String, Problem> {
        let (engine, session, slug) = (context.engine(), context.session(), &context.slug);
        match self {
            Self::Note => Ok(engine.export_note(session, slug).await?),
            Self::Findings(stream) => Ok(engine.export_findings(session, slug, stream).await?),
            Self::PostMortem => {
                let request = ExportRequest::new(Profile::Internal, ExportFormat::Markdown);
                let bytes = engine.export_post_mortem(session, slug, &request).await?;
                String::from_utf8(bytes).map_err(Problem::internal)
            }
        }
    }
}

pub(crate) fn build_uri(context: &Context, name: &str) -> String {
    format!("inquest://{}/{name}", context.slug)
}

pub(super) fn list(context: &Context) -> Vec<Resource> {
    Document::list(context).iter().map(|document| document.describe(context)).collect()
}

pub(super) async fn read(context: &Context, uri: &str) -> Result<ReadResourceResult, ErrorData> {
    let document = Document::list(context)
        .into_iter()
        .find(|document| document.describe(context).uri == uri)
        .ok_or_else(|| {
            let known: Vec<String> = list(context).iter().map(|known| known.uri.clone()).collect();
            let known = known.join(", ");
            let message = format!("there is no resource {uri}; the resources are: {known}");
            ErrorData::resource_not_found(message, None)
        })?;
    let contents = ResourceContents::text(document.render(context).await?, uri);
    Ok(ReadResourceResult::new(vec![contents.with_mime_type(MARKDOWN)]))
}
