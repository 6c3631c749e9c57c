//! One playbook: its checks, its hypothesis and its advice.

use crate::api::actions::forms::AddAction;
use crate::api::document::RecordFollowUp;
use crate::api::playbooks::FilePlaybook;
use crate::ui::chip::chip_list;
use crate::ui::field::hidden;
use crate::ui::form::CommandForm;
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::page::PageContext;
use crate::ui::prose::InlineProse;
use crate::ui::status::{Tone, badge, status};
use crate::ui::submission::Submission;
use ledger::text::Prose;
use leptos::prelude::*;
use server_fn::ServerFn;
use service_types::playbooks::{CheckResult, CheckStatus, PlaybookReport, PlaybookResult};
use views::chip::Chips;

const COLUMNS: [&str; 5] = ["Result", "Check", "Measured", "Matches if", "Evidence"];

#[component]
pub(super) fn PlaybookCard(
    page: PageContext,
    report: Memo<PlaybookReport>,
    initial: PlaybookResult,
) -> impl IntoView {
    let PlaybookResult { title, description, suggested, .. } = initial.clone();
    let playbook = Memo::new(move |_| {
        report
            .read()
            .playbooks
            .iter()
            .find(|playbook| playbook.id == initial.id)
            .unwrap_or(&initial)
            .clone()
    });
    let chips = Signal::from(Memo::new(move |_| report.read().chips.clone()));
    let can_file = Memo::new(move |_| page.can_write() && report.read().can_file);
    let rows = move || {
        playbook.get().checks.into_iter().map(|check| render_check(check, chips)).collect_view()
    };
    let headers = COLUMNS.map(|name| view! { <th scope="col">{name}</th> }).collect_view();
    let label = title.clone();
    view! {
        <details class="card playbook" aria-label=label open=suggested>
            <summary class="card-header">
                <h2>{title}</h2>
                {suggested.then(|| badge(Tone::Warning, Icon::Flag, "Suggested"))}
                <span class="meta push">{move || count_results(&playbook.read().checks)}</span>
                {icon(Icon::Down)}
            </summary>
            <p class="card-body">{description}</p>
            <div class="scroll-x" tabindex="0" role="group" aria-label="Checks">
                <table class="table wide">
                    <thead><tr>{headers}</tr></thead>
                    <tbody>{rows}</tbody>
                </table>
            </div>
            <Hypothesis report playbook chips can_file/>
            {move || render_advice(playbook.get_untracked(), can_file.get(), chips)}
        </details>
    }
}

fn describe(result: CheckStatus) -> (Tone, Icon, &'static str) {
    match result {
        CheckStatus::Matched => (Tone::Warning, Icon::Warn, "Matched"),
        CheckStatus::NotMatched => (Tone::Neutral, Icon::Ok, "Not matched"),
        CheckStatus::NotEnoughData => (Tone::Unknown, Icon::Ask, "Not enough data"),
        CheckStatus::Running => (Tone::Info, Icon::Clock, "Running"),
    }
}

fn count_results(checks: &[CheckResult]) -> String {
    let results = [
        CheckStatus::Matched,
        CheckStatus::NotMatched,
        CheckStatus::NotEnoughData,
        CheckStatus::Running,
    ];
    let counts = results.into_iter().filter_map(|result| {
        let count = checks.iter().filter(|check| check.status == result).count();
        (count > 0).then(|| format!("{}: {count}", describe(result).2))
    });
    counts.collect::<Vec<_>>().join(" · ")
}

fn render_check(check: CheckResult, chips: Signal<Chips>) -> AnyView {
    let CheckResult { title, key, threshold, measured, detail, note, evidence, .. } = check;
    let (tone, symbol, label) = describe(check.status);
    let note = measured.is_some().then(|| view! { <p class="meta">{note}</p> });
    let key = key.then(|| view! { " " <span class="count">"Key check"</span> });
    view! {
        <tr>
            <td>{status(tone, symbol, label)}</td>
            <td>{title} {key} {note}</td>
            <td><b>{measured}</b> <p class="meta">{detail}</p></td>
            <td>{threshold}</td>
            <td>{chip_list(evidence, chips)}</td>
        </tr>
    }
    .into_any()
}

#[component]
fn Hypothesis(
    report: Memo<PlaybookReport>,
    playbook: Memo<PlaybookResult>,
    chips: Signal<Chips>,
    can_file: Memo<bool>,
) -> impl IntoView {
    let text = Prose(playbook.read_untracked().hypotheses.join("\n"));
    let action = Submission::to::<FilePlaybook>();
    let filed = Memo::new(move |_| playbook.read().filed.clone());
    let selection = move || match report.read().run.as_ref().map(|run| run.id) {
        Some(id) => hidden("run", id),
        None => hidden("files_only", true),
    };
    let form = move || {
        let id = playbook.read_untracked().id.clone();
        let name = format!("file-{id}");
        view! {
            <CommandForm action name>
                {hidden("playbook", id)} {selection}
                <button type="submit" class="button">"Add hypothesis and questions"</button>
            </CommandForm>
        }
    };
    let control = move || match filed.get() {
        ids if ids.is_empty() => can_file.get().then(form).into_any(),
        ids => view! { <p class="meta">"Added as " {chip_list(ids, chips)}</p> }.into_any(),
    };
    view! {
        <div class="card-footer">
            <p class="grow"><b>"Hypothesis to test: "</b> <InlineProse text chips/></p>
            {control}
        </div>
    }
}

fn render_advice(playbook: PlaybookResult, can_file: bool, chips: Signal<Chips>) -> AnyView {
    let lists = [
        ("Wrong if", playbook.tests, None),
        ("Questions", playbook.questions, None),
        ("Possible mitigations", playbook.mitigations, Some(("Add action", AddAction::url()))),
        ("Follow-ups", playbook.follow_ups, Some(("Add follow-up", RecordFollowUp::url()))),
    ];
    let sections = lists.into_iter().filter(|(_, texts, _)| !texts.is_empty()).map(
        |(heading, texts, command)| {
            let rows = texts
                .into_iter()
                .map(|text| render_suggestion(text, command.filter(|_| can_file), chips));
            view! { <h3 class="group-header">{heading}</h3> <ul>{rows.collect_view()}</ul> }
        },
    );
    view! {
        <details>
            <summary class="row link">"Tests, questions, mitigations and follow-ups"</summary>
            {sections.collect_view()}
        </details>
    }
    .into_any()
}

/// `command` is the label and URL of the menu item that adds the text to the incident.
fn render_suggestion(
    text: String,
    command: Option<(&str, &'static str)>,
    chips: Signal<Chips>,
) -> AnyView {
    let actions = command.map(|(label, url)| {
        menu(
            &format!("Actions for: {text}"),
            vec![MenuItem::command(label, url, &[("text", &text)])],
        )
    });
    let text = Prose(text);
    view! { <li class="row compact"><p class="grow"><InlineProse text chips/></p> {actions}</li> }
        .into_any()
}
