//! Files, pasted text, code references and links.

use super::Evidence;
use crate::context::Context;
use crate::operations::attachments::CodeReference;
use crate::problem::Problem;
use ledger::event::Material;
use ledger::id::EvidenceId;
use ledger::state::EvidenceKind;
use serde::Serialize;
use utoipa::ToSchema;

#[derive(Default, Serialize, ToSchema)]
pub(super) struct Attachment {
    /// `file`, `text`, `link`, `code`, `statement` or `image`.
    kind: &'static str,
    title: String,
    file_name: Option<String>,
    size_bytes: Option<u64>,
    url: Option<String>,
    code: Option<CodeReference>,
    speaker: Option<String>,
}

/// With a `filter`, returns the lines that contain it instead of the analysis.
pub(super) async fn describe_attachment(
    context: &Context,
    id: EvidenceId,
    _filter: Option<String>,
) -> Result<Evidence, Problem> {
    let record = context.state.evidence.get(&id).map(|record| &record.what);
    let Some(EvidenceKind::Material { title, material, raw }) = record else {
        return Err(Problem::missing_item(id));
    };
    let size_bytes = raw.as_ref().map(|raw| raw.size_bytes);
    let attachment = Attachment { title: title.clone(), size_bytes, ..material.clone().into() };
    Ok(Evidence { attachment: Some(attachment), ..Evidence::new(&context.state, id)? })
}

impl From<Material> for Attachment {
    fn from(material: Material) -> Self {
        let new = |kind| Self { kind, ..Self::default() };
        match material {
            Material::File { name } => Self { file_name: Some(name), ..new("file") },
            Material::Paste => new("text"),
            Material::Link { url, .. } => Self { url: Some(url), ..new("link") },
            Material::Code { repository, commit, path, lines } => {
                let (first_line, last_line) = lines.unzip();
                Self {
                    code: Some(CodeReference { repository, commit, path, first_line, last_line }),
                    ..new("code")
                }
            }
            Material::Statement { who, .. } => Self { speaker: Some(who), ..new("statement") },
            Material::Picture { .. } => new("image"),
        }
    }
}
