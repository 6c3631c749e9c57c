//! Assembles the post-mortem for an audience.

use super::appendix::{EVIDENCE, to_appendix};
use super::arrangement::{Body, Compiler, arrange, join_rows};
use super::format::{SEVERITY, STATUS, cite, format_severity};
use super::sections::{prose, section};
use super::{
    Block, DRAFT, Document, NumberPoints, account, aliases, closing, customer, describe_correction,
    evidence_list, lint, number_marks, references,
};
use crate::model::{Content, PlacedProof, Report, ReportSection};
use ledger::model::actor::Names;
use ledger::model::authoring::SectionKey;
use ledger::model::command::ReportField;
use ledger::model::event::Profile;
use ledger::model::publication::Appendix;
use ledger::model::state::{Incident, State};
use ledger::rules::incident_start;
use ledger::rules::titles::find_report_title;
use ledger::text::tokens::{Token, tokenize};
use ledger::text::{Prose, escape_markdown, images, to_source};
use views::proof::ProofRequest;
use views::wording::status_label;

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
    let report = assemble(state, names, profile, appendices, numbers, extra)?;
    Some(Report { sections: join_rows(report.sections), ..report })
}

/// Like [`build_report_with`], but each row of page one is still a section of its own.
pub(super) fn assemble(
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
    report.mark_current_version(state, appendices);
    if appendices.contains(&Appendix::OpenPoints) {
        report.lint = lint(state);
        report.open_points = lint::list_open_points(state, &report.lint, numbers);
    }
    let marked = numbers.mark(state);
    let state = marked.as_ref();
    let compiler = Compiler { state, names, profile };
    report.sections = build_sections(compiler, incident, appendices);
    report.sections.extend(extra(state));
    prepare_for_reader(&mut report, compiler, appendices.contains(&Appendix::Evidence));
    if report.references.is_empty() {
        report.sections.retain(|section| section.anchor != EVIDENCE);
    }
    if appendices.contains(&Appendix::UncitedEvidence) {
        let uncited = evidence_list::list_uncited(state, &report);
        let anchor = Appendix::UncitedEvidence.as_str();
        report.sections.push(ReportSection {
            key: Some(SectionKey::of_appendix(Appendix::UncitedEvidence)),
            ..to_appendix(section(anchor, "uncited evidence", uncited))
        });
    }
    report.sections.retain(|section| !section.content.is_empty());
    Some(report)
}

/// Resolves the citations, and removes what the audience may not see.
pub(super) fn prepare_for_reader(
    report: &mut Report,
    Compiler { state, names, profile }: Compiler<'_>,
    has_evidence_appendix: bool,
) {
    // Aliases cannot be applied inside charts and images.
    if profile == Profile::Customer || (profile == Profile::Management && !state.aliases.is_empty())
    {
        report.sections.iter_mut().for_each(remove_graphics);
    }
    references::resolve(report, state, names, has_evidence_appendix);
    number_marks::merge_reported_marks(report);
    if profile != Profile::Internal {
        aliases::apply(report, state);
    }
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
        customer::remove_urls(customer::find_title(state))
    } else {
        facts.push((SEVERITY.to_owned(), format_severity(incident.severity)));
        facts.push((STATUS.to_owned(), status_label(incident).to_owned()));
        let owner = state.report_text(ReportField::Owner);
        facts.extend(owner.map(|owner| ("Owner".to_owned(), owner.to_owned())));
        find_report_title(state).unwrap_or(&incident.title).to_owned()
    };
    Report {
        profile,
        title,
        date: incident_start(state).day(),
        facts,
        correction: describe_correction(state, profile),
        sections: Vec::new(),
        references: Vec::new(),
        lint: Vec::new(),
        open_points: Vec::new(),
        retracted: Vec::new(),
        seq: state.seq,
        is_continuous: state.is_report_edited(),
    }
}

fn build_sections(
    compiler: Compiler<'_>,
    incident: &Incident,
    appendices: &[Appendix],
) -> Vec<ReportSection> {
    let Compiler { state, names, profile } = compiler;
    if profile == Profile::Customer {
        return customer::build_sections(state);
    }
    let Body { sections, quoted } = arrange(compiler, incident);
    let printed = sections.into_iter().filter(|section| section.is_printed_for(profile));
    let mut sections: Vec<_> = printed.map(|section| section.printed).collect();
    if profile == Profile::Management {
        return sections;
    }
    account::append_retractions(state, names, &mut sections);
    sections.push(account::build_dispute_appendix(state));
    for appendix in Appendix::ALL.into_iter().filter(|appendix| appendices.contains(appendix)) {
        let edits = state.read_section_edits(&SectionKey::of_appendix(appendix));
        for mut section in super::appendix::build(appendix, state, names, &sections, &quoted) {
            compiler.apply_figure_choices(&mut section.content, &edits);
            sections.push(ReportSection { key: Some(edits.key.clone()), ..section });
        }
    }
    sections.extend([
        to_appendix(section("redactions", "redactions", closing::list_redactions(state))),
        to_appendix(section("versions", "versions", closing::list_versions(state))),
    ]);
    sections
}

/// A figure that an author placed leaves its caption and the reason, because the text may refer to it.
fn remove_graphics(section: &mut ReportSection) {
    for content in &mut section.content {
        if let Content::Proof(PlacedProof { request: ProofRequest::Figure(request), .. }) = content
        {
            let caption =
                escape_markdown(&request.figure.caption) + &cite([request.figure.subject]);
            let text =
                format!("*This figure is left out, because it may show internal names.* {caption}");
            *content = Content::Block(prose(text));
        }
    }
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
