//! The macro `format_html!`, which the crate `safe-html` exports and tests.

use proc_macro::TokenStream;
use quote::quote;
use std::collections::BTreeSet;
use syn::parse::{Parse, ParseStream};
use syn::{Expr, ExprAssign, Ident, LitStr, Token};

/// Like `format!`, but it returns `Html`, and escapes every value that is not `Html` itself.
///
/// Put a value only between tags or inside double quotes. A precision such as `{x:.2}` applies, and
/// other options such as a width do not.
#[proc_macro]
pub fn format_html(input: TokenStream) -> TokenStream {
    let (template, arguments) = syn::parse_macro_input!(input with parse_call);
    let escape = |value: &Expr| quote!(::safe_html::Insert::insert(&(#value)));
    let mut captured = list_names(&template.value());
    let mut escaped = Vec::new();
    for argument in &arguments {
        escaped.push(match argument {
            Expr::Assign(ExprAssign { left, right, .. }) => {
                captured.remove(&quote!(#left).to_string());
                let value = escape(right);
                quote!(#left = #value)
            }
            value => escape(value),
        });
    }
    for name in captured {
        let name = Ident::new(&name, template.span());
        escaped.push(quote!(#name = ::safe_html::Insert::insert(&#name)));
    }
    // After `concat!`, a template cannot capture variables, so none can bypass the escaping.
    quote!(::safe_html::Html::trust(format!(concat!(#template), #(#escaped),*))).into()
}

fn parse_call(input: ParseStream<'_>) -> syn::Result<(LitStr, Vec<Expr>)> {
    let template = input.parse()?;
    input.parse::<Option<Token![,]>>()?;
    let arguments = input.parse_terminated(Expr::parse, Token![,])?;
    Ok((template, arguments.into_iter().collect()))
}

/// The names in placeholders such as `{x}` and `{x:.2}`.
fn list_names(template: &str) -> BTreeSet<String> {
    let template = template.replace("{{", "");
    let names = template.split('{').skip(1).filter_map(|rest| rest.split([':', '}']).next());
    names.filter(|name| name.starts_with(char::is_alphabetic)).map(str::to_owned).collect()
}
