//! Lists evidence with what is needed to reproduce it.

use super::format::format_time;
use super::proof::Figures;
use super::sections::{prose, table};
use super::{Block, Section, ids_in, images_in};
use crate::event::{Material, format_time_range};
use crate::id::AnyId;
use crate::state::{Evidence, EvidenceKind, State};
use crate::text::{Prose, code_span, escape_markdown};
use crate::view::context::describe_result;
use crate::view::parts::ResultKind;
use evidence::display::query_title;
use evidence::query::SCAN;
use evidence::time::Window;
use std::collections::BTreeSet;

/// Generated queries can fill a page. The findings file and the bundle have them in full.
const MAX_QUERY_CHARS: usize = 300;

/// The items that `sections` cite or that are pinned.
pub(super) fn find_cited(state: &State, sections: &[Section]) -> BTreeSet<AnyId> {
    let mut cited = state.pinned.clone();
    cited.extend(ids_in(sections));
    cited.extend(state.overview_pins.iter().map(|pin| AnyId::from(pin.evidence)));
    cited
}

/// The evidence of [`find_cited`], followed by its images and pasted texts.
pub(super) fn list_cited(state: &State, sections: &[Section]) -> Vec<Block> {
    let cited = find_cited(state, sections);
    let records = || state.evidence.values().filter(|record| cited.contains(&record.id.into()));
    let mut blocks = tabulate(records().map(|record| build_row(state, record)).collect());
    let (shown, figures) = (images_in(sections), Figures::after(state, sections));
    blocks.extend(
        records()
            .filter(|record| !shown.contains(&record.id))
            .filter_map(|record| attachment(state, record))
            .filter(|block| !figures.repeats(block)),
    );
    blocks
}

pub(super) fn list_uncited(state: &State, sections: &[Section]) -> Vec<Block> {
    let cited = ids_in(sections);
    let records = (state.evidence.values())
        .filter(|record| !cited.contains(&record.id.into()) && state.is_listed(record.id));
    tabulate(records.map(|record| build_row(state, record)).collect())
}

fn tabulate(rows: Vec<[String; 3]>) -> Vec<Block> {
    table(["ID", "Query or source", "Result"], rows)
}

fn build_row(state: &State, record: &Evidence) -> [String; 3] {
    let content = match &record.what {
        // The explorer's own request says less than its title.
        EvidenceKind::Run(run)
            if run.query.ask.exploration().is_some()
                && run.query.ask.entered_text().starts_with('{') =>
        {
            title_of(state, record)
        }
        EvidenceKind::Run(run) => {
            let mut query =
                run.query.ask.entered_text().split_whitespace().collect::<Vec<_>>().join(" ");
            if let Some((end, _)) = query.char_indices().nth(MAX_QUERY_CHARS) {
                query.replace_range(end.., "…");
            }
            code_span(&query)
        }
        EvidenceKind::Material { .. } => title_of(state, record),
    };
    [
        record.id.to_string(),
        format!("{content}\n{}", describe_origin(record)),
        describe_outcome(state, record),
    ]
}

/// Shows an image, or the start of a pasted text.
pub(super) fn attachment(state: &State, record: &Evidence) -> Option<Block> {
    let EvidenceKind::Material { material, raw: Some(_), .. } = &record.what else { return None };
    let (id, title) = (record.id, title_of(state, record));
    match material {
        Material::Picture { .. } => Some(prose(format!("**{title}** ![{title}]({id})"))),
        Material::Paste => {
            Some(Block::Chart { of: id.into(), caption: Prose(format!("**{title}** ({id})")) })
        }
        _ => None,
    }
}

/// Returns Markdown.
pub(super) fn title_of(state: &State, record: &Evidence) -> String {
    match (state.title(record.id), &record.what) {
        (Some(title), _) => escape_markdown(title),
        (None, _) if record.view_name() == Some(SCAN) => "What changed".to_owned(),
        (None, EvidenceKind::Run(run)) => escape_markdown(&query_title(&run.query.ask)),
        (None, EvidenceKind::Material { title, .. }) => escape_markdown(title),
    }
}

pub(super) fn format_window(window: Window) -> String {
    format_time_range(&format_time(window.start), &format_time(window.end))
}

/// The source, window, execution time and digest, as Markdown.
pub(super) fn describe_origin(record: &Evidence) -> String {
    let (source, verb, raw) = match &record.what {
        EvidenceKind::Run(run) => {
            let raw = run.answer().and_then(|answered| answered.raw.as_ref());
            let index = run.query.ask.index().map(|index| format!(", index {index}"));
            let source = format!("{}{}", run.source, index.unwrap_or_default());
            let window = (!run.query.ask.is_timeless()).then(|| run.query.window.text());
            (source + &window.map(|text| format!(" · {text}")).unwrap_or_default(), "run", raw)
        }
        EvidenceKind::Material { material, raw, .. } => {
            (describe_material(material), "added", raw.as_ref())
        }
    };
    let mut parts = vec![escape_markdown(&source)];
    parts.extend(record.executed_at().map(|at| format!("{verb} {}", format_time(at))));
    parts.extend(raw.and_then(|raw| raw.digest.get(..12)).map(code_span));
    parts.join(" · ")
}

fn describe_material(material: &Material) -> String {
    match material {
        Material::File { name } => name.clone(),
        Material::Paste => "Pasted text".to_owned(),
        Material::Link { url, .. } => url.clone(),
        Material::Code { repository, commit, path, .. } => {
            format!("{repository}, {path} at {commit}")
        }
        Material::Statement { .. } => "Statement".to_owned(),
        Material::Picture { .. } => "Image".to_owned(),
    }
}

/// The result of a query as Markdown; empty for other evidence.
pub(super) fn describe_outcome(state: &State, record: &Evidence) -> String {
    // The action's verdict compares medians, which a headline about one point could contradict.
    let measurement = state.actions.values().find_map(|action| {
        let (_, before, after) = action.measured.as_ref()?;
        let mut sides = [("Before", before), ("After", after)].into_iter();
        let (side, _) = sides.find(|(_, side)| side.evidence == record.id)?;
        Some(format!("{side} {}", action.id))
    });
    if let Some(side) = measurement {
        return side;
    }
    let result = describe_result(state, record);
    let mut text = match &result.sign {
        ResultKind::Value => result.headline.rounded().phrase(),
        ResultKind::TrueZero => format!("0 {}", result.headline.rounded().unit),
        ResultKind::UnprovenZero => "0 (unverified)".to_owned(),
        ResultKind::NoData => "no data".to_owned(),
        ResultKind::CouldNotAsk => {
            format!("query failed: {}", result.reason.map(|reason| reason.what).unwrap_or_default())
        }
        ResultKind::Pending => "pending".to_owned(),
        ResultKind::Ended { why, .. } => format!("no result: {why}"),
        ResultKind::Material => return String::new(),
    };
    if !result.missing.is_empty() {
        text = format!("{}, partial: {}", text.trim(), result.missing.join("; "));
    }
    // A code span keeps the source's text from being read as links or citations.
    code_span(text.trim())
}
