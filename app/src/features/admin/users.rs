//! The list of accounts.

use crate::api::account::list_sign_in_methods;
use crate::api::admin::{ChangeAccount, CreateAccount, ResetPassword, list_accounts};
use crate::features::accounts::setup::new_password_field;
use crate::format::count;
use crate::layout::site_page::{in_site_frame, load_site_page};
use crate::ui::dialog::{DialogForm, Modal};
use crate::ui::field::{Checkbox, TextField, hidden};
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::reactive::resource;
use crate::ui::reload::reloading;
use crate::ui::status::{Tone, badge, status};
use crate::ui::submission::Submission;
use crate::ui::table::action_table;
use leptos::prelude::*;
use service_types::records::{Account, AccountChange, Incidents};
use service_types::sign_in::SignInMethods;

#[derive(Clone)]
enum UserDialog {
    Create,
    ResetPassword(Account),
    Change(Account, AccountChange),
}

#[component]
pub(crate) fn UsersPage() -> impl IntoView {
    let load =
        |()| load_site_page(async { Ok((list_accounts().await?, list_sign_in_methods().await?)) });
    let page = resource(|| (), load);
    in_site_frame("Users", page, render)
}

fn render(site: Incidents, (initial, methods): (Vec<Account>, SignInMethods)) -> AnyView {
    let dialog = RwSignal::new(None::<UserDialog>);
    let accounts = reloading(initial, move || {
        dialog.track();
        list_accounts()
    });
    let me = site.me.actor.id;
    let rows = move || {
        let row = |account: &Account| account_row(account, account.id == me, dialog);
        accounts.read().iter().map(row).collect_view()
    };
    let modal = move || {
        let (title, content) = match dialog.get()? {
            UserDialog::Create => ("Add user", create_form()),
            UserDialog::ResetPassword(account) => ("Reset password", reset_form(account)),
            UserDialog::Change(account, change) => (label(change), change_form(account, change)),
        };
        Some(view! { <Modal title on_close=move || dialog.set(None)>{content}</Modal> })
    };
    let create = move |_| dialog.set(Some(UserDialog::Create));
    let add_user = methods.passwords.then(|| {
        view! {
            <button class="button primary push needs-script" on:click=create>
                {icon(Icon::Plus)} "Add user"
            </button>
        }
    });
    view! {
        <header class="page-header">
            <h1>"Users"</h1>
            <span class="meta">{move || count(accounts.read().len(), "account", "accounts")}</span>
            {add_user}
        </header>
        <section class="card">
            {action_table("Accounts", &["Name", "Type", "Status", "Created"], rows.into_any())}
        </section>
        {modal}
    }
    .into_any()
}

fn account_row(account: &Account, is_me: bool, dialog: RwSignal<Option<UserDialog>>) -> AnyView {
    let kind = match (account.agent, account.admin) {
        (true, _) => status(Tone::Neutral, Icon::Agent, "Agent"),
        (false, true) => badge(Tone::Info, Icon::Shield, "Administrator"),
        (false, false) => status(Tone::Neutral, Icon::Person, "Person"),
    };
    let state = if account.disabled {
        status(Tone::Warning, Icon::Lock, "Disabled")
    } else {
        status(Tone::Success, Icon::Ok, "Active")
    };
    let actions = if is_me {
        vec![MenuItem::link("Account settings", "/account")]
    } else {
        list_actions(account, dialog)
    };
    view! {
        <tr>
            <td><b>{account.name.clone()} {is_me.then_some(" (you)")}</b></td>
            <td>{kind} " " {account.linked.then(|| badge(Tone::Neutral, Icon::Lock, "SSO"))}</td>
            <td>{state}</td>
            <td>{account.created.day()}</td>
            <td class="number">{menu(&format!("Actions for {}", account.name), actions)}</td>
        </tr>
    }
    .into_any()
}

fn list_actions(account: &Account, dialog: RwSignal<Option<UserDialog>>) -> Vec<MenuItem> {
    let open = |text: &str, target: UserDialog| {
        MenuItem::action(text, move || dialog.set(Some(target.clone())))
    };
    let confirm = |change| open(label(change), UserDialog::Change(account.clone(), change));
    let rights = if account.admin { AccountChange::Demote } else { AccountChange::Promote };
    let mut items = vec![if account.linked {
        confirm(AccountChange::Unlink)
    } else {
        open("Reset password", UserDialog::ResetPassword(account.clone()))
    }];
    items.extend((!account.agent).then(|| confirm(rights)));
    items.push(if account.disabled {
        confirm(AccountChange::Enable)
    } else {
        confirm(AccountChange::Disable).danger()
    });
    items
}

fn label(change: AccountChange) -> &'static str {
    match change {
        AccountChange::Disable => "Disable account",
        AccountChange::Enable => "Enable account",
        AccountChange::Promote => "Make administrator",
        AccountChange::Demote => "Remove administrator rights",
        AccountChange::Unlink => "Unlink from single sign-on",
    }
}

fn create_form() -> AnyView {
    view! {
        <DialogForm action={Submission::to::<CreateAccount>()} name="add-user" submit="Add user">
            <TextField name="name" label="Name" required=true/>
            {new_password_field("Password")}
            <Checkbox name="admin" label="Administrator"/>
        </DialogForm>
    }
    .into_any()
}

fn reset_form(Account { id, name, .. }: Account) -> AnyView {
    let action = Submission::to::<ResetPassword>();
    view! {
        <DialogForm action name="reset-password" submit="Reset password">
            {hidden("account", id)}
            <p><b>{name}</b> " will be signed out everywhere."</p>
            {new_password_field("New password")}
        </DialogForm>
    }
    .into_any()
}

fn change_form(Account { id, name, .. }: Account, change: AccountChange) -> AnyView {
    let (value, effect) = match change {
        AccountChange::Disable => {
            ("disable", " will lose access, as will their tokens, agents and guests.")
        }
        AccountChange::Enable => ("enable", " will be able to sign in again."),
        AccountChange::Promote => {
            ("promote", " will be able to manage users and non-private incidents.")
        }
        AccountChange::Demote => ("demote", " will become an ordinary user."),
        AccountChange::Unlink => (
            "unlink",
            " will be signed out and lose their tokens. Only a password will open this account.",
        ),
    };
    let action = Submission::to::<ChangeAccount>();
    let danger = matches!(change, AccountChange::Disable | AccountChange::Unlink);
    view! {
        <DialogForm action name="change-account" submit=label(change) danger>
            {hidden("account", id)}
            {hidden("change", value)}
            <p><b>{name}</b> {effect}</p>
        </DialogForm>
    }
    .into_any()
}
