using System.Net;
using Microsoft.AspNetCore.Http;

namespace Slotwise.Operator.Hosting.Http;

/// <summary>Writes responses that consist of one line of plain text.</summary>
static class TextResponses
{
    public static Task RespondAsync(this HttpContext context, HttpStatusCode code, string line)
    {
        context.Response.StatusCode = (int)code;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(line + "\n");
    }
}
