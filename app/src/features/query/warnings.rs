//! The "Known trap" notices in the query editor and on evidence.

use super::correction::Correction;
use super::requested::request_run;
use crate::api::traps::{check_draft, read_trap_warnings};
use crate::live::live_view;
use crate::ui::error::describe;
use crate::ui::icon::{Icon, icon};
use crate::ui::item::context::can_write;
use crate::ui::query_fields::{Draft, Fields};
use crate::ui::query_string::with_param;
use crate::ui::reactive::{effect, spawn_local};
use crate::ui::stream_context::StreamContext;
use crate::ui::time::{use_clock, use_time_context};
use crate::ui::toast::Toasts;
use ledger::id::{EvidenceId, Slug};
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::HtmlElement;
use serde::{Deserialize, Serialize};
use service_types::plan::{Step, plan_query};
use service_types::records::SourceDescription;
use service_types::traps::TrapWarning;
use std::time::Duration;
use views::evidence::{EvidenceBody, EvidencePage};

const TYPING_PAUSE: Duration = Duration::from_millis(300);

/// The warnings that were loaded with the page, so the server can render them. Provided as context.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct PreloadedWarnings(Option<EvidenceId>, Vec<TrapWarning>);

impl PreloadedWarnings {
    pub(crate) async fn load(slug: &Slug, record: Option<&EvidencePage>) -> Self {
        let Some(record) = record else { return Self::default() };
        Self(Some(record.id), read_trap_warnings(slug.clone(), record.id).await.unwrap_or_default())
    }
}

#[component]
pub(crate) fn EditorWarnings(source: Memo<SourceDescription>, draft: Draft) -> impl IntoView {
    let checked = follow_draft(draft, use_step(source, draft));
    let notices = move || {
        let (text, warnings) = checked.get();
        // A correction of earlier text would undo what was typed since.
        let is_stale = Memo::new(move |_| *draft.text.read() != text);
        let render = |warning: TrapWarning| {
            let action = warning.corrected.clone().map(|corrected| {
                let apply = move |_| {
                    draft.text.set(corrected.clone());
                    focus_editor();
                };
                view! {
                    <button type="button" class="link" disabled=is_stale on:click=apply>
                        "Apply correction"
                    </button>
                }
                .into_any()
            });
            render_warning(warning, action)
        };
        warnings.into_iter().map(render).collect_view()
    };
    view! { <div class="trap-warnings stack tight" aria-live="polite">{notices}</div> }
}

fn focus_editor() {
    if let Ok(Some(label)) = document().query_selector("label[for=query-text]") {
        label.unchecked_into::<HtmlElement>().click();
    }
}

fn use_step(source: Memo<SourceDescription>, draft: Draft) -> Memo<Option<u32>> {
    let (clock, times) = (use_clock(), use_time_context());
    Memo::new(move |_| {
        let Fields { language, from, to, step, .. } = draft.fields();
        let max_points = source.read().max_points;
        match plan_query(&language, &from, &to, &step, &times(clock.get_untracked()), max_points)
            .ok()?
            .keep_peaks(&from, &source.read())
            .step
        {
            Step::Every { secs, .. } => Some(secs),
            Step::Instant | Step::None => None,
        }
    })
}

/// Returns the last text that was checked, with its warnings.
fn follow_draft(draft: Draft, step: Memo<Option<u32>>) -> ReadSignal<(String, Vec<TrapWarning>)> {
    let slug = expect_context::<Slug>();
    let (checked, set_checked) = signal((String::new(), Vec::new()));
    let settings = live_view(Default::default(), |incident| {
        Some((incident.state.traps.muted.clone(), incident.state.traps.saved.clone()))
    });
    let latest = StoredValue::new(0_u32);
    effect(move |_| {
        settings.with(|_| ());
        let (text, request) = (draft.text.get(), latest.get_value() + 1);
        latest.set_value(request);
        if text.trim().is_empty() {
            return set_checked.set((text, Vec::new()));
        }
        let response = check_draft(slug.clone(), draft.language.get(), text.clone(), step.get());
        let is_latest = move || latest.try_get_value() == Some(request);
        let check = async move {
            // A failed check needs no message, because the run checks again.
            let warnings = response.await.unwrap_or_default();
            if is_latest() {
                set_checked.set((text, warnings));
            }
        };
        set_timeout(
            move || {
                if is_latest() {
                    spawn_local(check);
                }
            },
            TYPING_PAUSE,
        );
    });
    checked
}

#[component]
pub(crate) fn EvidenceWarnings(record: Memo<EvidencePage>) -> impl IntoView {
    let (slug, context) = (expect_context::<Slug>(), expect_context::<StreamContext>());
    let warnings = follow_evidence(slug.clone(), record.read_untracked().id);
    let link_correction = move |text: String| {
        let record = record.read_untracked();
        let EvidenceBody::Run(run) = &record.body else { return None };
        let question = record.question.as_ref().map(|(id, _)| *id);
        let Correction { text, params } = Correction::new(&run.query, text, question);
        let url = format!("/i/{slug}/s/{}{params}", context.stream.get_value());
        let on_click = move |_| request_run(text.clone());
        (can_write() && context.can_query()).then(|| {
            view! { <a class="link" href=url on:click=on_click>"Run corrected query"</a> }
                .into_any()
        })
    };
    move || {
        let render = |warning: TrapWarning| {
            let action = warning.corrected.clone().and_then(&link_correction);
            render_warning(warning, action)
        };
        warnings.get().into_iter().map(render).collect_view()
    }
}

/// Fetches the warnings whenever the incident's state has more or fewer than are shown.
fn follow_evidence(slug: Slug, id: EvidenceId) -> ReadSignal<Vec<TrapWarning>> {
    let preloaded = use_context::<PreloadedWarnings>().filter(|loaded| loaded.0 == Some(id));
    let preloaded = preloaded.unwrap_or_default().1;
    let count = live_view(preloaded.len(), move |incident| {
        Some(incident.state.traps.raised_by(id).count())
    });
    let (warnings, set_warnings) = signal(preloaded);
    let toasts = Toasts::current();
    effect(move |_| {
        let shown = warnings.read_untracked().len();
        match count.get() {
            count if count == shown => {}
            0 => set_warnings.set(Vec::new()),
            _ => {
                let response = read_trap_warnings(slug.clone(), id);
                spawn_local(async move {
                    match response.await {
                        Ok(loaded) => _ = set_warnings.try_set(loaded),
                        Err(error) => toasts.warn(describe(&error)),
                    }
                });
            }
        }
    });
    warnings
}

fn render_warning(warning: TrapWarning, action: Option<AnyView>) -> AnyView {
    let TrapWarning { trap, warning, explanation, corrected } = warning;
    let url = format!("/i/{}/traps{}", expect_context::<Slug>(), with_param("", "search", &trap));
    view! {
        <div class="notice warning trap-warning">
            {icon(Icon::Warn)}
            <details>
                <summary><b>"Known trap: "</b> {warning}</summary>
                <div class="stack tight">
                    <p>{explanation} " " <a href=url>"View or mute this trap"</a></p>
                    {corrected.map(|text| view! { <pre class="code">{text}</pre> })}
                </div>
            </details>
            {action}
        </div>
    }
    .into_any()
}
