//! The incident's documents as Markdown resources.

use crate::context::Context;
use crate::problem::Problem;
use engine::exports::{ExportFormat, ExportRequest};
use ledger::event::Profile;
use ledger::id::StreamKey;
use rmcp::ErrorData;
use rmcp::model::{ReadResourceResult, Resource, ResourceContents};

const MARKDOWN: &str = "text/markdown";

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
            Self::PostMortem => ("post-mortem".to_owned(), "The current draft of the post-mortem"),
            Self::Findings(stream) => {
                (format!("findings/{stream}"), "A stream's findings and their evidence")
            }
        };
        Resource::new(format!("inquest://{}/{name}", context.slug), name)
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

pub(super) fn list(context: &Context) -> Vec<Resource> {
    Document::list(context).iter().map(|document| document.describe(context)).collect()
}

pub(super) async fn read(context: &Context, uri: &str) -> Result<ReadResourceResult, ErrorData> {
    let document = Document::list(context)
        .into_iter()
        .find(|document| document.describe(context).uri == uri)
        .ok_or_else(|| {
            ErrorData::resource_not_found(format!("there is no resource {uri}"), None)
        })?;
    let contents = ResourceContents::text(document.render(context).await?, uri);
    Ok(ReadResourceResult::new(vec![contents.with_mime_type(MARKDOWN)]))
}
