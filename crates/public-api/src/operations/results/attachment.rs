//! Files, pasted text, code references and links.

use super::data::{DataPage, Line, LinesKind, Paged, page_read_lines};
use super::text::{fill_text, write_row};
use super::{Citer, Evidence, TOP_ROWS};
use crate::context::Context;
use crate::operations::attachments::CodeReference;
use crate::paging::Pager;
use crate::problem::Problem;
use crate::shorten::{remove_nulls, shorten};
use core_services::parsing::stored::is_redacted;
use evidence::reading::Data;
use ledger::id::EvidenceId;
use ledger::model::event::Material;
use ledger::model::state::EvidenceKind;
use serde::Serialize;
use serde_json::Value;
use service_types::records::TextFilter;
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
    summary: Option<String>,
    /// The detected format's report, as printed by `inquest read`.
    analysis: Option<Value>,
}

/// The first unfiltered page of a file includes its analysis.
pub(super) async fn describe_attachment(
    context: &Context,
    id: EvidenceId,
    filter: Option<String>,
) -> Result<Evidence, Problem> {
    let record = context.state.evidence.get(&id).map(|record| &record.what);
    let Some(EvidenceKind::Material { title, material, raw }) = record else {
        return Err(Problem::missing_item(id));
    };
    let size_bytes = raw.as_ref().map(|raw| raw.size_bytes);
    let mut attachment = Attachment { title: title.clone(), size_bytes, ..material.clone().into() };
    let mut result = Evidence::new(context, id)?;
    let is_readable = matches!(material, Material::File { .. } | Material::Paste)
        && raw.as_ref().is_some_and(|raw| !is_redacted(&context.state, &raw.body));
    if is_readable {
        let mut pager = context.pager;
        if filter.is_none() && pager.cursor.is_none() {
            let analysis =
                context.engine().files.analyze_file(&context.ledger, &context.state, id).await?;
            result.warnings.extend(analysis.warnings.iter().cloned());
            attachment.summary = Some(analysis.summary.clone());
            let mut report = serde_json::to_value(&*analysis).map_err(Problem::internal)?;
            remove_nulls(&mut report);
            attachment.analysis = Some(shorten(report, pager.max_bytes / 4 * 3));
            pager.limit = pager.limit.or(Some(TOP_ROWS));
        }
        if let Some(view) = context.state.find_file_view(id) {
            result.hints.push(format!("Cite the rows that analyze_{view} gives, not these lines."));
        }
        let pager = pager.reserve(&attachment).reserve(&result);
        result.add_page(read_lines(context, id, filter.unwrap_or_default(), pager).await?);
    }
    let code =
        context.engine().queries.read_code_reference(context.session(), &context.state, id).await?;
    if let Some((Data::Lines { lines, .. }, origin)) = code {
        result.warnings.push(origin);
        let pager = context.pager.reserve(&attachment).reserve(&result);
        result.add_page(page_read_lines(lines, None, LinesKind::Code, Citer::NONE, pager));
    }
    Ok(Evidence { attachment: Some(attachment), ..result })
}

/// The cursor is a line number.
async fn read_lines(
    context: &Context,
    id: EvidenceId,
    search: String,
    pager: Pager,
) -> Result<Paged, Problem> {
    let line = u32::try_from(pager.cursor.unwrap_or(0)).unwrap_or(u32::MAX);
    let filter = TextFilter { search, line, ..TextFilter::default() };
    let text =
        context.engine().files.read_file_text(&context.ledger, &context.state, id, &filter).await?;
    let citer = Citer::for_text(&context.state, id);
    let keyed = text.lines.into_iter().map(|line| (u64::from(line.number), line));
    let (page, cursor) = if pager.is_compact {
        fill_text(keyed.map(|(key, line)| (key, write_row(line.number, &line.text))), citer, pager)
    } else {
        let (lines, cursor) =
            pager.fill(keyed.map(|(key, line)| {
                (key, Line::from((line.number, line.text)).with_citation(citer))
            }));
        (DataPage { lines: Some(lines), ..DataPage::default() }, cursor)
    };
    let page = DataPage { total: text.matches.unwrap_or(text.total_lines), ..page };
    Ok((page, cursor.or(text.next.map(|line| line.to_string()))))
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
