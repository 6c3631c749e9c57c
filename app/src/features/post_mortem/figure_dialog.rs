//! The dialog that changes or removes a figure. `app/web/src/figure-form.js` fits its fields to what
//! the preview shows.

use crate::api::figures::{ChangeFigure, PreviewFigure};
use crate::ui::dialog::{Dialog, DialogRequest};
use crate::ui::field::{Checkbox, SelectField, TextAreaField, TextField, hidden};
use crate::ui::form::CommandForm;
use crate::ui::list::CollectView;
use crate::ui::proof_preview::render_proof_preview;
use crate::ui::submission::Submission;
use evidence::display::{capitalize, shorten};
use evidence::time::Micros;
use ledger::claim::label_time;
use ledger::id::{AnyId, EvidenceId};
use ledger::model::state::State;
use ledger::rules::evidence_title::title_evidence;
use ledger::text::figure::{Figure, LabelledTime, MarkName, format_lines};
use ledger::text::one_line;
use leptos::prelude::*;
use report::placed_figures::{list_usual_marks, resolve_figure};
use server_fn::ServerFn;
use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash, Hasher};
use views::proof::FigureRequest;

/// A longer option would be wider than the dialog.
const MAX_OPTION_CHARS: usize = 80;

pub(super) fn change_figure(request: &DialogRequest<'_>) -> Option<Dialog> {
    let section = request.param("section")?;
    let slot = request.param("slot")?;
    let resolved = resolve_figure(request.state, &Figure::parse(request.param("figure")?)?);
    let figure = &resolved.figure;
    let place = [
        hidden("section", section),
        hidden("slot", slot),
        hidden("figure[original]", figure.to_markdown()),
    ];
    let options = list_subjects(request.state, &resolved);
    let caption = figure.caption.clone();
    let sentence = figure.sentence.clone().unwrap_or_default();
    let lines = format_lines(&figure.lines);
    let hint = "As in a citation, such as 4-9, 12. Leave it empty to let Inquest choose.";
    let [from, to] = [figure.from, figure.to].map(|at| at.map(Micros::rfc3339).unwrap_or_default());
    let series = render_series(figure);
    let marks = render_marks(request.state, &resolved);
    let action = Submission::to::<ChangeFigure>();
    let name = name_form(section, slot);
    let form = view! {
        <CommandForm action name class="dialog-form figure-form">
            <div class="card-body stack">
                {place}
                <SelectField name="figure[shows]" label="Shows" options/>
                <TextField name="figure[caption]" label="Caption" value=caption placeholder="The usual title"/>
                <TextAreaField
                    name="figure[sentence]"
                    label="Sentence"
                    value=sentence
                    placeholder="Your own words, in place of what Inquest says about the figure"
                    rows=2
                />
                <div data-group="lines">
                    <TextField name="figure[lines]" label="Lines" value=lines hint/>
                </div>
                <div class="columns" data-group="time">
                    <TextField name="figure[from]" label="Chart start (UTC)" value=from/>
                    <TextField name="figure[to]" label="Chart end (UTC)" value=to/>
                </div>
                {series} {marks}
            </div>
            {render_proof_preview(PreviewFigure::url())}
            // The Enter key uses the first button that submits, so Save must come before Remove.
            <div class="card-footer">
                <button type="submit" class="button primary">"Save"</button>
                <button type="button" class="button needs-script" data-close="">"Cancel"</button>
                <span class="grow"></span>
                <button type="submit" class="button danger" name="remove" value="true">"Remove"</button>
            </div>
        </CommandForm>
    };
    Some(Dialog::new("Change figure", form).wide())
}

/// Each figure has its own draft. The name is part of a command's ID, so it cannot hold the slot's JSON.
fn name_form(section: &str, slot: &str) -> String {
    let mut hasher = DefaultHasher::new();
    (section, slot).hash(&mut hasher);
    format!("figure-{:x}", hasher.finish())
}

/// The value and the text of each option, starting with what the figure shows now.
fn list_subjects(state: &State, request: &FigureRequest) -> Vec<(String, String)> {
    let current = request.figure.subject;
    let to_option = |subject: AnyId, evidence: Option<EvidenceId>| {
        let mut figure = Figure::new(subject);
        figure.evidence = evidence;
        let text = match evidence {
            Some(id) => format!("{subject} with {}", name_subject(state, id.into())),
            None => name_subject(state, subject),
        };
        (figure.to_markdown(), text)
    };
    let mut options = Vec::new();
    if matches!(current, AnyId::FindingId(_)) {
        options.extend(request.list_evidence().into_iter().map(|id| to_option(current, Some(id))));
    }
    if options.is_empty() {
        options.push(to_option(current, None));
    }
    let findings = state.findings.keys().map(|id| AnyId::from(*id));
    let measured = state.actions.values().filter(|action| action.measured.is_some());
    let evidence = state.evidence.keys().copied().filter(|id| state.is_listed(*id));
    let others =
        findings.chain(measured.map(|action| action.id.into())).chain(evidence.map(AnyId::from));
    let others = others.filter(|id| *id != current && !state.is_retracted(*id));
    options.extend(others.map(|id| to_option(id, None)));
    options
}

fn name_subject(state: &State, subject: AnyId) -> String {
    let abridge = |text: &str| one_line(text, MAX_OPTION_CHARS);
    let title = match subject {
        AnyId::EvidenceId(id) => {
            let record = state.evidence.get(&id);
            record.map(|record| shorten(&title_evidence(state, record), MAX_OPTION_CHARS))
        }
        AnyId::FindingId(id) => state.findings.get(&id).map(|finding| abridge(&finding.text)),
        AnyId::ActionId(id) => state.actions.get(&id).map(|action| abridge(&action.text)),
        _ => None,
    };
    title.map_or_else(|| subject.to_string(), |title| format!("{subject}: {title}"))
}

/// Only the stored response names the other series, so the preview adds them.
fn render_series(figure: &Figure) -> AnyView {
    let boxes = figure
        .hidden_series
        .iter()
        .map(|series| render_box("figure[hidden_series][]", series.clone(), series.clone(), true));
    view! {
        <fieldset class="field figure-series">
            <legend><b>"Series to leave out"</b></legend>
            <div class="choice-grid">{boxes.collect_view()}</div>
        </fieldset>
    }
    .into_any()
}

fn render_marks(state: &State, request: &FigureRequest) -> AnyView {
    let usual = list_usual_marks(state, request);
    let chosen = request.figure.marks.as_ref().unwrap_or(&usual);
    let actions = state.actions.keys().filter(|id| !state.is_retracted(**id));
    let mut offered = BTreeSet::from(MarkName::KEY_TIMES);
    offered.extend(usual.iter().chain(chosen));
    offered.extend(actions.map(|id| MarkName::Item((*id).into())));
    let describe = |time: &LabelledTime| format!("{} ({})", time.label, time.at.short());
    let recorded = offered.into_iter().filter_map(|mark| {
        let label = match mark {
            MarkName::Item(id) => describe(&label_time(state, id)?),
            _ => capitalize(&mark.to_string()),
        };
        Some(render_box("figure[marks][]", mark.to_string(), label, chosen.contains(&mark)))
    });
    let added = request.figure.added_marks.iter().enumerate().map(|(position, time)| {
        render_box("figure[kept_marks][]", position.to_string(), describe(time), true)
    });
    view! {
        <div class="stack" data-group="time">
            <fieldset class="field">
                <legend><b>"Marks"</b></legend>
                <div class="choice-grid">{recorded.chain(added).collect_view()}</div>
            </fieldset>
            <div class="columns">
                <TextField name="figure[mark_label]" label="New mark"/>
                <TextField name="figure[mark_time]" label="Its time (UTC)"/>
            </div>
        </div>
    }
    .into_any()
}

fn render_box(name: &'static str, value: String, label: String, checked: bool) -> AnyView {
    view! { <Checkbox name value label checked/> }.into_any()
}
