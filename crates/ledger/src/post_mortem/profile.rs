//! Assembles the post-mortem for an audience.

use super::appendix::{EVIDENCE, to_appendix};
use super::format::{SEVERITY, STATUS, format_severity};
use super::report::{Content, Report, ReportSection};
use super::sections::section;
use super::{
    Appendix, Block, DRAFT, Document, NumberPoints, account, aliases, closing, customer,
    evidence_list, lint, number_marks, references, summary,
};
use crate::model::actor::Names;
use crate::model::event::{Attribute, Profile};
use crate::model::state::{Incident, State};
use crate::rules::incident_start;
use crate::rules::titles::find_report_title;
use crate::text::tokens::{Token, tokenize};
use crate::text::{Prose, images, to_source};
use crate::view::wording::status_label;

/// Builds the post-mortem; `None` before the incident is opened. Only the internal version has
/// appendices. `numbers` are marked in the text, and listed among the open points.
pub fn build_report(
    state: &State,
    names: &Names,
    profile: Profile,
    appendices: &[Appendix],
    numbers: &NumberPoints,
) -> Option<Report> {
    build_report_with(state, names, profile, appendices, numbers, |_| Vec::new())
}

/// Like [`build_report`], with `extra` sections at the end. They are built from the state in which
/// the numbers are marked.
pub(super) fn build_report_with(
    state: &State,
    names: &Names,
    profile: Profile,
    appendices: &[Appendix],
    numbers: &NumberPoints,
    extra: impl FnOnce(&State) -> Vec<ReportSection>,
) -> Option<Report> {
    let incident = state.incident.as_ref()?;
    let appendices = if profile == Profile::Internal { appendices } else { &[] };
    let mut report = start_report(state, incident, profile);
    if appendices.contains(&Appendix::OpenPoints) {
        report.lint = lint(state);
        report.open_points = lint::list_open_points(state, &report.lint, numbers);
    }
    let marked = numbers.mark(state);
    let state = marked.as_ref();
    report.sections = build_sections(state, names, incident, profile, appendices);
    report.sections.extend(extra(state));
    // Aliases cannot be applied inside charts and images.
    if profile == Profile::Customer || (profile == Profile::Management && !state.aliases.is_empty())
    {
        report.sections.iter_mut().for_each(remove_graphics);
    }
    references::resolve(&mut report, state, names, appendices.contains(&Appendix::Evidence));
    number_marks::merge_reported_marks(&mut report);
    if report.references.is_empty() {
        report.sections.retain(|section| section.anchor != EVIDENCE);
    }
    if appendices.contains(&Appendix::UncitedEvidence) {
        let uncited = evidence_list::list_uncited(state, &report);
        let anchor = Appendix::UncitedEvidence.as_str();
        report.sections.push(to_appendix(section(anchor, "uncited evidence", uncited)));
    }
    report.sections.retain(|section| !section.content.is_empty());
    if profile != Profile::Internal {
        aliases::apply(&mut report, state);
    }
    Some(report)
}

/// [`build_report`] as a [`Document`].
pub fn build(state: &State, profile: Profile, appendices: &[Appendix]) -> Option<Document> {
    let numbers = NumberPoints::default();
    Some(build_report(state, &Names::default(), profile, appendices, &numbers)?.to_document(state))
}

/// [`build_report`] as a [`Document`], with the open points that its export lists.
pub fn build_with_number_points(
    state: &State,
    names: &Names,
    profile: Profile,
    appendices: &[Appendix],
    numbers: &NumberPoints,
) -> Option<(Document, Vec<String>)> {
    let report = build_report(state, names, profile, appendices, numbers)?;
    Some((report.to_document(state), report.open_points))
}

/// Returns the version of an internal `document` for another audience. `state` is the state that
/// the document was built from.
pub fn for_profile(document: Document, profile: Profile, state: &State) -> Document {
    if profile == Profile::Internal {
        return document;
    }
    build(state, profile, &[])
        .unwrap_or_else(|| Document::new(state, document.title, Vec::new(), Vec::new()))
}

/// The title and the facts, without sections.
fn start_report(state: &State, incident: &Incident, profile: Profile) -> Report {
    let mut facts = vec![(DRAFT.0.to_owned(), DRAFT.1.to_owned())];
    let title = if profile == Profile::Customer {
        facts.extend(customer::list_facts(incident));
        customer::find_title(state).to_owned()
    } else {
        facts.push((SEVERITY.to_owned(), format_severity(incident.severity)));
        facts.push((STATUS.to_owned(), status_label(incident).to_owned()));
        let owner = state.attribute(None, Attribute::PostMortemOwner);
        facts.extend(owner.map(|owner| ("Owner".to_owned(), owner.to_owned())));
        find_report_title(state).unwrap_or(&incident.title).to_owned()
    };
    let mut report = Report {
        profile,
        title,
        date: incident_start(state).day(),
        facts,
        sections: Vec::new(),
        references: Vec::new(),
        lint: Vec::new(),
        open_points: Vec::new(),
        retracted: Vec::new(),
        seq: state.seq,
    };
    if let Some(version) = state.find_current_version().filter(|version| version.profile == profile)
    {
        report.mark_published(version);
    }
    report
}

fn build_sections(
    state: &State,
    names: &Names,
    incident: &Incident,
    profile: Profile,
    appendices: &[Appendix],
) -> Vec<ReportSection> {
    if profile == Profile::Customer {
        return customer::build_sections(state);
    }
    let mut sections = summary::build_page_one(state, names, incident, profile);
    if profile == Profile::Management {
        sections.extend(account::build_management(state));
        return sections;
    }
    let account = account::build_internal(state, names);
    sections.extend(account.sections);
    for appendix in Appendix::ALL.into_iter().filter(|appendix| appendices.contains(appendix)) {
        sections.extend(appendix.build(state, names, &sections, &account.quoted));
    }
    sections.extend([
        to_appendix(section("redactions", "redactions", closing::list_redactions(state))),
        to_appendix(section("versions", "versions", closing::list_versions(state))),
    ]);
    sections
}

fn remove_graphics(section: &mut ReportSection) {
    section.content.retain(|content| {
        !matches!(
            content,
            Content::Proof(_) | Content::Block(Block::Drawing { .. } | Block::Chart { .. })
        )
    });
    for content in &mut section.content {
        match content {
            Content::Steps(steps) => steps.iter_mut().for_each(|step| step.proof = None),
            Content::Timeline(rows) => rows.iter_mut().for_each(|row| row.proof = None),
            _ => {}
        }
    }
    for Prose(text) in section.texts_mut().filter(|text| !images(&text.0).is_empty()) {
        let mut tokens = tokenize(text);
        tokens.retain(|token| !matches!(token, Token::Image { .. }));
        *text = to_source(&tokens);
    }
}
