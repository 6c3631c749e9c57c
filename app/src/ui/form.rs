//! Forms that run a command. They work before hydration, and afterwards submit without leaving the
//! page.

use super::dom::{close_dialog, discard_saved, hand_over, keep_typed, lock_texts};
use super::draft::scope_to_account;
use super::error::FormError;
use super::field::hidden;
use super::form_base::{FormBase, render_redaction_count};
use super::reactive::effect;
use super::submission::Submission;
use super::toast::Toasts;
use crate::glue::mark_quoted;
use ledger::id::{AnyId, CommandId, Slug};
use ledger::model::command::CommandResult;
use leptos::ev::SubmitEvent;
use leptos::html;
use leptos::prelude::*;
use serde::de::DeserializeOwned;
use service_types::error::ApiError;
use service_types::records::{JoinLink, QueueMapSubmission, RunStarted, UploadToken};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::atomic::{AtomicU64, Ordering};

/// Greater than the version of every command sent from this page; 0 on the server. New forms start
/// here, or the server would discard their first command as a repeat.
pub(super) static NEXT_VERSION: AtomicU64 = AtomicU64::new(0);

/// A form's name must be short and unique on the page, and a key can be long.
pub(crate) fn name_form(prefix: &str, key: &str) -> String {
    let mut hasher = DefaultHasher::new();
    key.hash(&mut hasher);
    format!("{prefix}-{:x}", hasher.finish() >> 32)
}

/// The server-generated prefix of a page's command IDs. Provided as context.
#[derive(Clone)]
pub struct CommandSeed(pub String);

/// A command's ID stays the same until its form is edited or succeeds, so a retry is harmless.
pub fn command_id(seed: &str, form: &str, version: u64) -> CommandId {
    CommandId(format!("{seed}-{form}-{version}"))
}

/// How a form reports success.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FormOutcome {
    /// Confirm, naming the new item if there is one.
    Made(Option<AnyId>),
    /// Show advice from the ledger.
    Hint(String),
    /// The form displays the response itself, so its dialog stays open.
    Itself,
    /// Nothing was saved yet, so the form also keeps its input.
    Unfinished,
}

/// The response of a server function that a [`CommandForm`] can call.
pub trait FormResponse {
    /// How to report this response.
    fn told(&self) -> FormOutcome {
        FormOutcome::Itself
    }
}

impl FormResponse for CommandResult {
    fn told(&self) -> FormOutcome {
        self.hint.clone().map_or(FormOutcome::Made(self.ids.first().copied()), FormOutcome::Hint)
    }
}

impl FormResponse for () {
    fn told(&self) -> FormOutcome {
        FormOutcome::Made(None)
    }
}

impl FormResponse for RunStarted {}
impl FormResponse for QueueMapSubmission {}
impl FormResponse for JoinLink {}
impl FormResponse for UploadToken {}
impl FormResponse for Slug {}

/// Adds the incident's slug and a command ID to its fields. An error keeps the input. Success
/// clears it and closes the enclosing dialog.
#[component]
pub fn CommandForm<Out>(
    action: Submission<Out>,
    /// Unique among the page's forms: `ask`, `revise-N-9`.
    #[prop(into)]
    name: String,
    /// The accessible name, if no heading gives one.
    #[prop(optional, into)]
    label: Option<String>,
    #[prop(optional)] class: &'static str,
    /// For buttons outside the form.
    #[prop(optional)]
    id: Option<&'static str>,
    /// Suppresses the confirmation toast, because the result appears beside the form.
    #[prop(optional)]
    answers_here: bool,
    /// The [key](name_draft) of a draft that outlives the form, and goes to those that replace it.
    #[prop(optional_no_strip)]
    shared_draft: Option<String>,
    children: Children,
) -> impl IntoView
where
    Out: FormResponse + DeserializeOwned + Clone + Send + Sync + 'static,
{
    let toasts = Toasts::current();
    let last_outcome = StoredValue::new(FormOutcome::Itself);
    let is_shared = shared_draft.is_some();
    let submit = Callback::new(move |event: SubmitEvent| {
        toasts.clear();
        let sent = event.target().filter(|_| is_shared);
        action.submit_then(&event, move |response| {
            if let Some(form) = sent {
                discard_saved(&form);
            }
            let outcome = response.told();
            last_outcome.try_set_value(outcome.clone());
            match outcome {
                FormOutcome::Made(id) if !answers_here => toasts.confirm(id),
                FormOutcome::Hint(hint) => toasts.inform(hint),
                FormOutcome::Made(_) | FormOutcome::Itself | FormOutcome::Unfinished => {}
            }
        });
    });
    let form = ErasedForm {
        url: action.url,
        name,
        shared_draft,
        submit,
        pending: action.pending,
        successes: count_successes(action),
        error: form_error(action),
        last_outcome,
    };
    form.render(label, class, id, children)
}

/// The part of [`CommandForm`] that is compiled once for all response types.
struct ErasedForm {
    url: &'static str,
    name: String,
    shared_draft: Option<String>,
    submit: Callback<SubmitEvent>,
    pending: RwSignal<bool>,
    successes: Memo<usize>,
    error: Signal<Option<ApiError>>,
    last_outcome: StoredValue<FormOutcome>,
}

impl ErasedForm {
    fn render(
        self,
        label: Option<String>,
        class: &'static str,
        id: Option<&'static str>,
        children: Children,
    ) -> AnyView {
        let form = NodeRef::<html::Form>::new();
        let version = RwSignal::new(NEXT_VERSION.load(Ordering::Relaxed));
        self.follow_results(form, version);
        let Self { url, name, shared_draft, submit, pending, error, .. } = self;
        let slug = use_context::<Slug>();
        let base = use_context::<FormBase>();
        let error =
            base.as_ref().map_or(error, |base| report_conflicts(form, error, pending, base));
        let seq = base.as_ref().map(|base| base.seq);
        let url =
            move || seq.map_or_else(|| url.to_owned(), |seq| format!("{url}?base={}", seq.get()));
        // Text that is about to be redacted must not be saved anywhere.
        let keeps_input = slug.is_some() && name != "redact";
        if keeps_input {
            save_draft(form, name.clone(), shared_draft, base.and_then(|base| base.dialog));
        }
        let seed = use_context::<CommandSeed>().map(|seed| seed.0).unwrap_or_default();
        let command = move || command_id(&seed, &name, version.get()).0;
        let send = move |event| {
            NEXT_VERSION.fetch_max(version.get_untracked() + 1, Ordering::Relaxed);
            submit.run(event);
        };
        let busy = move || pending.get().then_some("true");
        view! {
            <div class=class role="group" aria-label=label on:input=move |_| *version.write() += 1>
                <form id=id method="post" action=url aria-busy=busy node_ref=form on:submit=send>
                    {slug.map(|slug| hidden("slug", slug))}
                    <input type="hidden" name="command_id" value=command/>
                    {keeps_input.then(render_redaction_count)}
                    {children()}
                </form>
                <FormError error/>
            </div>
        }
        .into_any()
    }

    /// Locks the form while it is sent, clears it after a success, and marks the offending fields after a refusal.
    fn follow_results(&self, form: NodeRef<html::Form>, version: RwSignal<u64>) {
        let Self { pending, successes, error, last_outcome, .. } = *self;
        effect(move |was_pending: Option<bool>| {
            let is_pending = pending.get();
            if is_pending != was_pending.unwrap_or(false)
                && let Some(form) = form.get_untracked()
            {
                lock_texts(&form, is_pending);
            }
            is_pending
        });
        effect(move |_| {
            if let (1.., Some(form)) = (successes.get(), form.get_untracked())
                && last_outcome.get_value() != FormOutcome::Unfinished
            {
                form.reset();
                *version.write() += 1;
                if last_outcome.get_value() != FormOutcome::Itself {
                    close_dialog(&form);
                }
            }
        });
        effect(move |_| {
            if let (Some(ApiError::Refused { refusal }), Some(form)) =
                (error.get(), form.get_untracked())
            {
                mark_quoted(&form, &refusal.why);
            }
        });
    }
}

/// Reports an outdated save to the form's dialog. Returns the error to show, which is at first the
/// conflict of the form that this one has replaced.
fn report_conflicts(
    form: NodeRef<html::Form>,
    error: Signal<Option<ApiError>>,
    pending: RwSignal<bool>,
    base: &FormBase,
) -> Signal<Option<ApiError>> {
    let (conflict, is_replaced) = (base.conflict, base.dialog.is_some());
    effect(move |_| {
        let Some(error) = error.get().filter(ApiError::is_outdated_save) else { return };
        if is_replaced && let Some(form) = form.get_untracked() {
            hand_over(&form);
        }
        conflict.set(Some(error));
    });
    let inherited = RwSignal::new(conflict.get_untracked());
    effect(move |_| {
        if pending.get() {
            inherited.set(None);
        }
    });
    Signal::derive(move || error.get().or_else(|| inherited.get()))
}

/// The storage key of a form's draft, without its account.
pub(crate) fn name_draft(path: &str, form: &str) -> String {
    format!("inquest:form:{path}:{form}")
}

fn save_draft(
    form: NodeRef<html::Form>,
    name: String,
    shared_key: Option<String>,
    dialog: Option<String>,
) {
    effect(move |_| {
        if let (Some(form), Ok(path)) = (form.get(), location().pathname()) {
            let key = shared_key.clone().unwrap_or_else(|| name_draft(&path, &name));
            keep_typed(&form, &scope_to_account(&key), dialog.as_deref());
        }
    });
}

/// The error of the last submission.
pub fn form_error<Out: Clone + Send + Sync + 'static>(
    action: Submission<Out>,
) -> Signal<Option<ApiError>> {
    Signal::derive(move || action.value.read().as_ref()?.as_ref().err().cloned())
}

pub fn count_successes<Out: Clone + Send + Sync + 'static>(action: Submission<Out>) -> Memo<usize> {
    Memo::new(move |previous: Option<&usize>| {
        let succeeded =
            action.version.get() > 0 && matches!(*action.value.read_untracked(), Some(Ok(_)));
        previous.copied().unwrap_or(0) + usize::from(succeeded)
    })
}
