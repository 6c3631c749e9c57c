//! Forms that carry out commands. They work before the browser's code has loaded; afterwards they stay on the page.

use crate::glue::{keep_typed, mark_quoted};
use crate::layout::shortcuts::close_fold;
use crate::ui::error::FormError;
use crate::ui::submission::Sending;
use crate::ui::toast::{Said, button_words};
use api::error::ApiError;
use api::records::{JoinLink, QueueMapSubmission, RunStarted, UploadToken};
use ledger::command::CommandResult;
use ledger::id::{AnyId, CommandId, Slug};
use leptos::ev::SubmitEvent;
use leptos::html;
use leptos::prelude::*;
use serde::de::DeserializeOwned;
use std::sync::atomic::{AtomicU64, Ordering};

/// Beyond the version of every command that was sent from this page; 0 on the server. A form that is made anew begins here: else what it
/// sends could pass for a repeat of what the form before it sent, and be lost.
static UNSENT: AtomicU64 = AtomicU64::new(0);

/// What the command ids of a page grow from; made by the server. Context of every page.
#[derive(Clone)]
pub struct CommandSeed(pub String);

/// The id of a form's next command. The same until the form is changed or its command was carried out, so that a repeat is harmless.
pub fn command_id(seed: &str, form: &str, version: u64) -> CommandId {
    CommandId(format!("{seed}-{form}-{version}"))
}

/// What a form says once its command was carried out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Told {
    /// What was made, if that has an id: it shows on the page, and the fold around the form closes.
    Made(Option<AnyId>),
    /// A hint of the ledger.
    Hint(String),
    /// The form shows what came of it by itself.
    Itself,
}

/// What is told about an answer.
pub trait Telling {
    /// See [`Told`].
    fn told(&self) -> Told {
        Told::Itself
    }
}

impl Telling for CommandResult {
    fn told(&self) -> Told {
        self.hint.clone().map_or_else(|| Told::Made(self.ids.first().copied()), Told::Hint)
    }
}

impl Telling for () {
    fn told(&self) -> Told {
        Told::Made(None)
    }
}

impl Telling for RunStarted {}
impl Telling for QueueMapSubmission {}
impl Telling for JoinLink {}
impl Telling for UploadToken {}
impl Telling for Slug {}

/// A form that carries out one command in the incident: sends its address and the command's id along, and shows below what the last
/// sending came to. What was typed stays after an error; once the command was carried out it goes, and the fold around the form closes.
#[component]
pub fn CommandForm<Out>(
    /// The server function.
    action: Sending<Out>,
    /// Tells the form apart from the page's others: `ask`, `revise-N-9`.
    #[prop(into)]
    name: String,
    /// What screen readers call it; none where its heading says it.
    #[prop(optional, into)]
    label: Option<String>,
    /// Its classes.
    #[prop(optional)]
    class: &'static str,
    /// By which buttons outside of it name it.
    #[prop(optional)]
    id: Option<&'static str>,
    /// What came of it is seen or said beside it, and not said in the corner of the page.
    #[prop(optional)]
    answers_here: bool,
    /// The fields and buttons.
    children: Children,
) -> impl IntoView
where
    Out: Telling + DeserializeOwned + Clone + Send + Sync + 'static,
{
    let told = Signal::derive(move || {
        action
            .value
            .with(|value| value.as_ref().and_then(|value| value.as_ref().ok().map(Telling::told)))
    });
    let said = use_context::<Said>().filter(|_| !answers_here);
    let submit = Callback::new(move |event: SubmitEvent| {
        let Some(said) = said else { return action.submit(&event) };
        said.clear();
        let button = button_words(&event);
        action.submit_then(&event, move |came| {
            if let Told::Made(made) = came.told() {
                said.say(made, button);
            }
        });
    });
    form_view(
        (action.url, submit),
        (name, label, class, id),
        (times_carried_out(action), told, form_error(action)),
        children,
    )
}

/// The form itself, once for all kinds of answers.
fn form_view(
    (url, submit): (&'static str, Callback<SubmitEvent>),
    (name, label, class, id): (String, Option<String>, &'static str, Option<&'static str>),
    (done, told, error): (Memo<usize>, Signal<Option<Told>>, Signal<Option<ApiError>>),
    children: Children,
) -> AnyView {
    let slug = use_context::<Slug>().map(|slug| slug.0);
    let seed = use_context::<CommandSeed>().map_or_else(String::new, |seed| seed.0);
    let form = NodeRef::<html::Form>::new();
    let edits = RwSignal::new(UNSENT.load(Ordering::Relaxed));
    let send = move |event| {
        UNSENT.fetch_max(edits.get_untracked() + 1, Ordering::Relaxed);
        submit.run(event);
    };
    // What is to be taken out of the record must not be kept elsewhere.
    let kept = slug.as_ref().filter(|_| name != "redact").map(|_| name.clone());
    Effect::new(move |_| {
        if let (Some(form), Some(kept)) = (form.get(), &kept) {
            // Each page has its own: a form of this name stands on several.
            keep_typed(
                &form,
                &format!("inquest:form:{}:{kept}", location().pathname().unwrap_or_default()),
            );
        }
    });
    Effect::new(move |_| {
        if done.get() > 0
            && let Some(form) = form.get_untracked()
        {
            form.reset();
            edits.update(|edits| *edits += 1);
            if matches!(told.get_untracked(), Some(Told::Made(_))) {
                close_fold(&form);
            }
        }
    });
    Effect::new(move |_| {
        // What was attempted names fields that are all right, too.
        if let (Some(ApiError::Refused { refusal }), Some(form)) =
            (error.get(), form.get_untracked())
        {
            mark_quoted(&form, &refusal.why);
        }
    });
    view! {
        <div class=(!class.is_empty()).then_some(class) role="group" aria-label=label on:input=move |_| edits.update(|edits| *edits += 1)>
            <form id=id method="post" action=url node_ref=form on:submit=send>
                {slug.map(|slug| view! { <input type="hidden" name="slug" value=slug/> })}
                <input type="hidden" name="command_id" value=move || command_id(&seed, &name, edits.get()).0/>
                {children()}
            </form>
            <p class="meta" role="status">
                {move || match told.get() {
                    Some(Told::Hint(hint)) => hint,
                    _ => String::new(),
                }}
            </p>
            <FormError error/>
        </div>
    }
    .into_any()
}

/// The error of the last sending of a form.
pub fn form_error<Out: Clone + Send + Sync + 'static>(
    action: Sending<Out>,
) -> Signal<Option<ApiError>> {
    Signal::derive(move || {
        action.value.with(|value| value.as_ref().and_then(|value| value.as_ref().err().cloned()))
    })
}

/// How often a form was carried out on this page.
pub fn times_carried_out<Out: Clone + Send + Sync + 'static>(action: Sending<Out>) -> Memo<usize> {
    Memo::new(move |before: Option<&usize>| {
        let sent = action.version.get() > 0;
        let done = sent && action.value.with_untracked(|value| matches!(value, Some(Ok(_))));
        before.copied().unwrap_or(0) + usize::from(done)
    })
}
