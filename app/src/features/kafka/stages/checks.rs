//! What to check next: the questions that separate the explanations a map leaves, each filed with one key.

use crate::api::write::AskQuestion;
use crate::ui::chip::{Chip, chip_list};
use crate::ui::field::stream_options_with;
use crate::ui::form::CommandForm;
use crate::ui::stream_context::Desk;
use crate::ui::submission::Sending;
use api::records::QueueMapPage;
use evidence::kafka::{Check, Separating};
use ledger::command::CommandResult;
use ledger::id::StreamKey;
use leptos::prelude::*;

/// The questions, with what every explanation expects of their answers.
pub(super) fn checks_view(page: &QueueMapPage, separating: &Separating, desk: Desk) -> AnyView {
    let explanations =
        separating.explanations.iter().map(|explanation| format!("If {explanation}"));
    let heads =
        std::iter::once("Ask".to_owned()).chain(explanations).chain([String::from("File it")]);
    let heads = heads.map(|head| view! { <th scope="col">{head}</th> }).collect_view();
    let sends: Vec<Sending<CommandResult>> =
        separating.checks.iter().map(|_| Sending::to::<AskQuestion>()).collect();
    let is_open =
        |check: &Check| page.asked(&check.ask).is_none() && page.on_record(&check.ask).is_empty();
    let open =
        separating.checks.iter().zip(&sends).enumerate().filter(|(_, (check, _))| is_open(check));
    let open: Vec<_> = open.map(|(place, (_, send))| (place, send.value)).collect();
    // The key goes to the next question once one was filed.
    let next = Memo::new(move |_| {
        let open =
            open.iter().find(|(_, answer)| !answer.with(|answer| matches!(answer, Some(Ok(_)))));
        open.map(|(place, _)| *place)
    });
    let rows = separating
        .checks
        .iter()
        .zip(sends)
        .enumerate()
        .map(|(place, (check, send))| {
            let on_record = page.on_record(&check.ask);
            let filed = match page.asked(&check.ask) {
                _ if !on_record.is_empty() => {
                    let chips = chip_list(on_record.iter().copied(), desk.chips);
                    view! { <span class="meta">"on record: "</span> {chips} }.into_any()
                }
                Some(id) => {
                    view! { <span class="meta">"filed, "</span> <Chip id=id chips=desk.chips/> }
                        .into_any()
                }
                None => {
                    let people = page.people.clone().filter(|_| check.by_hand);
                    let stream = people
                        .or_else(|| page.stream.clone())
                        .unwrap_or_else(|| desk.stream.get_value());
                    view! { <FileIt ask=check.ask.clone() stream send next place desk/> }.into_any()
                }
            };
            let expects = check
                .expects
                .iter()
                .cloned()
                .map(|expected| view! { <td>{expected}</td> })
                .collect_view();
            view! {
                <tr>
                    <th scope="row" class="said">
                        {check.ask.clone()}
                    </th>
                    {expects}
                    <td>{filed}</td>
                </tr>
            }
        })
        .collect_view();
    view! {
        <section class="sect">
            <h3>"What to check next"</h3>
            <div class="scroll" tabindex="0" role="group" aria-label="Questions to file, scrolls sideways on a small screen">
                <table>
                    <caption class="vh">"Questions that separate the remaining explanations"</caption>
                    <thead>
                        <tr>{heads}</tr>
                    </thead>
                    <tbody>{rows}</tbody>
                </table>
            </div>
        </section>
    }
    .into_any()
}

/// Files a question with one key: to the stream that can answer it, unless another is chosen.
#[component]
fn FileIt(
    ask: String,
    stream: StreamKey,
    send: Sending<CommandResult>,
    /// The question that has the key.
    next: Memo<Option<usize>>,
    place: usize,
    desk: Desk,
) -> AnyView {
    let made = Memo::new(move |_| send.made());
    let has_key = move || next.get() == Some(place);
    let streams = move || desk.streams.with(|streams| stream_options_with(streams, Some(&stream)));
    let what = format!(": {ask}");
    if desk.reads_only.get_untracked() {
        return ().into_any();
    }
    let form = view! {
        <CommandForm action=send name=format!("file-{place}") answers_here=true>
            <input type="hidden" name="text" value=ask/>
            <div class="fact">
                <select name="stream" aria-label="Stream">
                    {streams}
                </select>
                <button type="submit" data-key=move || has_key().then_some("q")>
                    "File"
                    <span class="vh">{what}</span>
                    {move || has_key().then(|| view! { " " <kbd>"q"</kbd> })}
                </button>
            </div>
        </CommandForm>
    };
    // Once is enough: the form and its key go with it.
    view! {
        <div hidden=move || made.get().is_some()>{form}</div>
        <p class="meta" role="status">
            {move || made.get().map(|id| view! { "Filed as " <Chip id chips=desk.chips/> })}
        </p>
    }
    .into_any()
}
