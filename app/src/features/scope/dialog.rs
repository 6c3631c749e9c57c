//! The dialog in which a person chooses where Inquest looks.

use crate::api::scope::{ChangeScope, ForgetScope, load_scope_form};
use crate::markup::fragments::{ScopeForm, ScopeOption};
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest};
use crate::ui::error::describe;
use crate::ui::field::{Checkbox, TextField, hidden};
use crate::ui::form::CommandForm;
use crate::ui::list::CollectView;
use crate::ui::reactive::resource;
use crate::ui::status::{Tone, notice};
use crate::ui::submission::Submission;
use leptos::ev::KeyboardEvent;
use leptos::prelude::*;

/// This many options can be seen without scrolling.
const MAX_UNFILTERED_OPTIONS: usize = 8;

pub(crate) fn build(request: &DialogRequest<'_>) -> Option<Dialog> {
    if request.name != "scope" {
        return None;
    }
    let slug = request.page.slug();
    let form = resource(|| (), move |()| load_scope_form(slug.clone()));
    let content = move || {
        form.get().map(|loaded| match loaded {
            Ok(form) => untrack(|| render_form(form)),
            Err(error) => {
                view! { <div class="card-body">{notice(Tone::Danger, describe(&error))}</div> }
                    .into_any()
            }
        })
    };
    let loading = || view! { <p class="card-body">"Loading…"</p> };
    let body =
        view! { <div class="scope-picker"><Suspense fallback=loading>{content}</Suspense></div> };
    Some(Dialog::new("Where Inquest looks", body))
}

fn render_form(form: ScopeForm) -> AnyView {
    let ScopeForm {
        options,
        problem,
        is_everything,
        may_remember,
        remembered,
        seen_change,
        labels,
        logs,
    } = form;
    let seen = vec![
        hidden("seen_change", seen_change),
        hidden("seen_labels", &labels),
        hidden("seen_logs", &logs),
    ];
    let remember = may_remember
        .then(|| view! { <Checkbox name="remember" label="Remember for this alert rule"/> });
    view! {
        <DialogForm action={Submission::to::<ChangeScope>()} name="scope" submit="Search these">
            {seen}
            {render_options(options)}
            {problem.map(render_typed_member)}
            <TextField name="labels" label="Label filter" is_query=true value=labels hint="Optional. It narrows the metrics, as in team=\"payments\"."/>
            <TextField name="logs" label="Log search" is_query=true value=logs hint="Optional. This KQL selects the log lines in place of the choices above."/>
            {remember}
        </DialogForm>
        {remembered.map(render_remembered)}
        {(!is_everything).then(render_everything)}
    }
    .into_any()
}

fn render_options(options: Vec<ScopeOption>) -> AnyView {
    let filter = RwSignal::new(String::new());
    let search = (options.len() > MAX_UNFILTERED_OPTIONS).then(|| {
        let label = "Find a namespace or service";
        // Enter would start a scan before anything is selected.
        let ignore_enter = |event: KeyboardEvent| {
            if event.key() == "Enter" {
                event.prevent_default();
            }
        };
        let narrow = move |event| filter.set(event_target_value(&event).trim().to_lowercase());
        view! { <input class="input needs-script" type="search" aria-label=label placeholder=label on:input=narrow on:keydown=ignore_enter/> }
    });
    let render = |ScopeOption { value, name, kind, remark, is_member }| {
        let seen = is_member.then(|| hidden("seen_members[]", &value));
        let text = format!("{name} {remark}").to_lowercase();
        view! {
            {seen}
            <label class="choice" hidden=move || !text.contains(filter.read().as_str())>
                <input type="checkbox" name="members[]" value=value checked=is_member/>
                <span class="grow">{name} " " <span class="meta">{remark}</span></span>
                <span class="meta">{kind}</span>
            </label>
        }
    };
    let rows = options.into_iter().map(render).collect_view();
    view! { {search} <div class="scope-options" role="group" aria-label="Namespaces and services">{rows}</div> }.into_any()
}

/// Takes the place of the neighbours if they cannot be listed.
fn render_typed_member(problem: String) -> AnyView {
    view! {
        {notice(Tone::Info, problem)}
        <div class="columns">
            <TextField name="namespace" label="Namespace to add" hint="Leave it empty outside Kubernetes."/>
            <TextField name="service" label="Service to add" hint="Leave it empty for the whole namespace."/>
        </div>
    }
    .into_any()
}

fn render_remembered(scope: String) -> AnyView {
    view! {
        <CommandForm action={Submission::to::<ForgetScope>()} name="forget-scope" class="card-footer">
            <button class="button">"Forget"</button>
            <span class="meta">{format!("Later alerts of this rule start with {scope}.")}</span>
        </CommandForm>
    }
    .into_any()
}

fn render_everything() -> AnyView {
    view! {
        <CommandForm action={Submission::to::<ChangeScope>()} name="search-everything" class="card-footer">
            {hidden("how", "everything")}
            <button class="button">"Search everything"</button>
            <span class="meta">"On a large source, this is slow and skips many metrics."</span>
        </CommandForm>
    }
    .into_any()
}
